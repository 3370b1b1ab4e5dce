namespace AkkaRaft.Process.Tests.Support;

/// <summary>The build scripts in tests/released.</summary>
internal static class ReleasedScript
{
    public static async Task Run(string name, params string[] arguments)
    {
        var script = RepositoryRoot.PathOf("tests", "released", name);
        await using var build = ChildProcess.Start(new("bash", [script, .. arguments]));
        var exitCode = await build.Exited.WaitAsync(TimeSpan.FromMinutes(8));
        exitCode.ShouldBe(0, string.Join('\n', [.. build.Output.Lines, .. build.Errors.Lines]));
    }
}
