namespace AkkaRaft.Process.Tests.Support;

internal sealed class Strace(string node, ChildProcess process, string file)
{
    public string Node => node;

    public static async Task<Strace> Attach(HashmapNode node, params string[] options)
    {
        var file = Path.Combine(Path.GetDirectoryName(node.LogFile)!, $"strace-{node.Id}.txt");
        var process = ChildProcess.Start(new ProcessStartInfo("strace",
            ["-f", .. options, "-o", file, "-p", $"{node.Process!.Id}"]));
        // First for the process, then once for all its threads.
        await process.Errors.WaitFor("strace to be attached",
            line => line.Contains("attached", StringComparison.Ordinal), ClusterTest.Patience);
        return new Strace(node.Id, process, file);
    }

    public async Task<IReadOnlyList<string>> Detach()
    {
        process.Interrupt();
        await process.Exited.WaitAsync(ClusterTest.Patience);
        return await File.ReadAllLinesAsync(file);
    }
}
