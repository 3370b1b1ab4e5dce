namespace AkkaRaft.Process.Tests.Support;

/// <summary><c>akkaraft</c>, from its build folder.</summary>
internal static class ToolProgram
{
    public static async Task<HashmapRun> Run(params string[] arguments)
    {
        var program = RepositoryRoot.PathOf(
            "src", "AkkaRaft.Tool", "bin", ReadmeUser.Configuration, "net11.0", "AkkaRaft.Tool.dll");
        await using var tool = ChildProcess.Start(new("dotnet", [program, .. arguments]));
        var exitCode = await tool.Exited.WaitAsync(ClusterTest.Patience);
        return new HashmapRun(exitCode, string.Join('\n', tool.Output.Lines), tool.Errors.Lines);
    }
}
