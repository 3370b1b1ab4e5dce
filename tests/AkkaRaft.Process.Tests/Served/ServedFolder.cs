namespace AkkaRaft.Process.Tests.Served;

/// <summary>A user's folder, in which real processes of the tool run. It kills those that are left.</summary>
internal sealed class ServedFolder(string folder) : IAsyncDisposable
{
    readonly List<ChildProcess> _started = [];
    readonly int _firstPort = FreePorts.InARow(4);

    public string Path => folder;

    public string AddressOf(int node) => $"127.0.0.1:{_firstPort + node - 1}";

    public string Peers(int nodes = 1) =>
        string.Join(',', Enumerable.Range(1, nodes).Select(node => $"{node}={AddressOf(node)}"));

    /// <summary>From now on the client commands need no options, as with the default port.</summary>
    public void NameTheNodes(int nodes = 1, string cluster = "coordination") => File.WriteAllText(
        System.IO.Path.Combine(folder, "appsettings.json"),
        $$"""{ "Raft": { "ClusterId": "{{cluster}}", "GroupId": "coordination", "ContactPoints": ["{{Peers(nodes)
            .Replace(",", "\", \"")}}"] } }""");

    public ChildProcess Start(params string[] arguments)
    {
        var tool = System.IO.Path.Combine(AppContext.BaseDirectory, "AkkaRaft.Tool.dll");
        var process = ChildProcess.Start(new("dotnet", [tool, .. arguments]) { WorkingDirectory = folder });
        lock (_started) _started.Add(process);
        return process;
    }

    public async Task<ChildProcess> Serve(params string[] arguments)
    {
        var node = Start(["serve", .. arguments]);
        await Says(node.Errors, "ready");
        return node;
    }

    public Task<HashmapRun> Run(params string[] arguments) => End(Start(arguments));

    /// <summary>Returns stdout.</summary>
    public async Task<string> Succeeds(params string[] arguments) => (await Ends(0, arguments)).Output;

    public async Task<HashmapRun> Ends(int exitCode, params string[] arguments)
    {
        var run = await Run(arguments);
        run.ExitCode.ShouldBe(exitCode, $"{string.Join(' ', arguments)}: {run}");
        return run;
    }

    public static async Task<HashmapRun> End(ChildProcess process) => new(
        await process.Exited.WaitAsync(ClusterTest.Patience), string.Join('\n', process.Output.Lines),
            process.Errors.Lines);

    /// <summary>Waits for a line, and returns what follows its start.</summary>
    public static async Task<string> Says(OutputLog log, string start) =>
        (await log.WaitFor($"\"{start}\"", line =>
            line.StartsWith(start, StringComparison.Ordinal), ClusterTest.Patience))[start.Length..];

    public async ValueTask DisposeAsync()
    {
        // A command of lock would outlive a killed tool, and keep its pipes open.
        foreach (var process in _started.Where(process => !process.HasExited))
        {
            try
            {
                System.Diagnostics.Process.GetProcessById(process.Id).Kill(entireProcessTree: true);
            }
            catch (ArgumentException)
            {
                // It has just ended.
            }
        }

        await Task.WhenAll(_started.Select(process => process.Exited)).WaitAsync(ClusterTest.Patience);
    }
}
