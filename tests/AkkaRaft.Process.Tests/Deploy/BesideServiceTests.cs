namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>The tool beside a service whose appsettings.json names no nodes.</summary>
public sealed class BesideServiceTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string s_backup = RepositoryRoot.PathOf("tests", "released", "format-5", "released.backup");

    [Theory]
    [InlineData("restore BACKUP", "Which node?")]
    [InlineData("restore BACKUP 1", "members")]
    [InlineData("restore BACKUP 1 1=127.0.0.1:1", "data-dir")]
    [InlineData("recover", "Which node?")]
    [InlineData("status", "Where are its nodes?")]
    public Task It_does_not_invent_a_development_node(string line, string refusal) => WithFolder(async folder =>
    {
        var (exitCode, errors) = await Tool(Service(folder), null, line);

        exitCode.ShouldNotBe(0, errors);
        errors.ShouldContain(refusal);
        Directory.GetDirectories(Path.Combine(folder, "Service")).ShouldBeEmpty();
    });

    [Theory]
    [InlineData("Development", false)]
    [InlineData(null, true)]
    public Task It_restores_a_development_node_into_the_content_root(string? environment, bool isProject) =>
        WithFolder(async folder =>
    {
        var service = Service(folder);
        if (isProject)
        {
            Directory.CreateDirectory(Path.Combine(service, "Properties"));
            File.Copy(RepositoryRoot.PathOf("samples", "Quickstart", "Properties", "launchSettings.json"),
                Path.Combine(service, "Properties", "launchSettings.json"));
        }

        var (exitCode, errors) = await Tool(folder, environment, "restore BACKUP --config Service/appsettings.json");

        exitCode.ShouldBe(0, errors);
        Directory.Exists(Path.Combine(service, "raft-data")).ShouldBeTrue();
        errors.ShouldContain(Path.Combine(service, "raft-data"));
        errors.AsSpan().Count("the Development environment is assumed").ShouldBe(environment is null ? 1 : 0);
    });

    [Fact]
    public Task A_refusal_names_all_sources_of_the_settings() => WithFolder(async folder =>
    {
        var service = Service(folder);
        await File.WriteAllTextAsync(Path.Combine(service, "appsettings.Production.json"), """
            { "Raft": { "NodeId": "other", "AutoJoin": true, "DataDir": "data",
                "Members": ["1=127.0.0.1:1", "2=127.0.0.1:2", "3=127.0.0.1:3"] } }
            """);

        var (exitCode, errors) = await Tool(service, null, "restore BACKUP");

        exitCode.ShouldNotBe(0, errors);
        errors.ShouldContain("its environment's file");
        errors.ShouldContain("If this node is one, set its id.");
    });

    static string Service(string folder)
    {
        var service = Directory.CreateDirectory(Path.Combine(folder, "Service")).FullName;
        File.WriteAllText(Path.Combine(service, "appsettings.json"),
            $$"""{ "Raft": { "ClusterId": "orders-2", "Port": {{FreePort.Next()}} } }""");
        return service;
    }

    static async Task<(int ExitCode, string Errors)> Tool(string folder, string? environment, string line)
    {
        var program = RepositoryRoot.PathOf(
            "src", "AkkaRaft.Tool", "bin", ReadmeUser.Configuration, "net11.0", "AkkaRaft.Tool.dll");
        await using var tool = ChildProcess.Start(
            new("dotnet", [program, .. line.Split(' ').Select(word => word == "BACKUP" ? s_backup : word)])
            {
                WorkingDirectory = folder,
                Environment = { ["DOTNET_ENVIRONMENT"] = null, ["ASPNETCORE_ENVIRONMENT"] = environment },
            });
        return (await tool.Exited.WaitAsync(Patience), string.Join('\n', tool.Errors.Lines));
    }
}
