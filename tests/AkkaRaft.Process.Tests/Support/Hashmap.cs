namespace AkkaRaft.Process.Tests.Support;

internal sealed record HashmapRun(int ExitCode, string Output, IReadOnlyList<string> Errors)
{
    public override string ToString() =>
        $"exit code {ExitCode}, stdout \"{Output}\", stderr \"{string.Join(" | ", Errors)}\"";
}

internal static class Hashmap
{
    /// <summary>For a command that must succeed: on a busy machine a cold client needs more than its default.</summary>
    public const string Timeout = "50s";

    public static Task<HashmapRun> Run(params string[] arguments) => Run(new Dictionary<string, string>(), arguments);

    public static async Task<HashmapRun> Run(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        var start = HashmapProgram.WithArguments(arguments);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        await using var child = ChildProcess.Start(start);
        var exitCode = await child.Exited.WaitAsync(ClusterTest.Patience);
        return new HashmapRun(exitCode, string.Join('\n', child.Output.Lines), child.Errors.Lines);
    }
}
