namespace AkkaRaft.Process.Tests.Support;

/// <summary><c>akkaraft</c>, from its build folder.</summary>
internal static class ToolProgram
{
    static readonly string Program = RepositoryRoot.PathOf(
        "src", "AkkaRaft.Tool", "bin", ReadmeUser.Configuration, "net10.0", "AkkaRaft.Tool.dll");

    /// <summary>Runs a shell script that calls the tool by its name.</summary>
    public static Task RunScript(string folder, string script) =>
        Bash.Succeeds(folder, $"akkaraft() {{ dotnet '{Program}' \"$@\"; }}\n{script}");

    public static async Task<HashmapRun> Run(params string[] arguments)
    {
        await using var tool = ChildProcess.Start(new("dotnet", [Program, .. arguments]));
        var exitCode = await tool.Exited.WaitAsync(ClusterTest.Patience);
        return new HashmapRun(exitCode, string.Join('\n', tool.Output.Lines), tool.Errors.Lines);
    }
}
