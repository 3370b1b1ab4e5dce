using AkkaRaft.Process.Tests.Building;
using AkkaRaft.Process.Tests.Manual;

namespace AkkaRaft.Process.Tests;

/// <summary>The shortest installation from packages. <see cref="InstallTests"/> follows the whole manual.</summary>
[Collection(Compiling.Alone)]
public sealed class TemplateTests(BuiltPackages packages, ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell)]
    public Task A_new_service_builds_from_the_packages_and_sells_a_seat() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.With(packages, folder);
        await user.Shell($"""
            dotnet new install '{await packages.Folder()}/AkkaRaft.Templates.{BuiltPackages.Version}.nupkg'
            dotnet new akkaraft -o Orders
            dotnet build Orders/Service -o app
            """);
        Directory.Exists(Path.Combine(user.Cache.Folder, "akkaraft", BuiltPackages.Version)).ShouldBeTrue();
        (await user.Shell("""
            echo "[$(dotnet publish Orders/Service -getProperty:PublishReadyToRun)]"
            echo "[$(dotnet publish Orders/Service -getProperty:PublishReadyToRun --runtime linux-x64)]"
            """)).ShouldBe("[]\n[true]");
        CompiledAhead.Into(Path.Combine(user.Folder, "app"));

        var port = FreePorts.InARow(2);
        await using var service = new WebService(user.Typed("cd Orders/Service; exec dotnet ../../app/Service.dll "
            + $"--environment=Development --urls=http://localhost:{port} --Raft:Port={port + 1} "
            + "--Raft:RequestTimeout=1m"), Report);
        await WebService.Answers(port, "ready", "Healthy");

        using var http = new HttpClient { BaseAddress = new Uri($"http://localhost:{port}") };
        (await http.PutAsync("/seats/A1?buyer=ann", null)).EnsureSuccessStatusCode();
        (await http.GetStringAsync("/seats/A1")).ShouldBe("ann");
    });
}
