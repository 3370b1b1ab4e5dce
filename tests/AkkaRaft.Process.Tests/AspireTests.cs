using AkkaRaft.Process.Tests.Manual;

namespace AkkaRaft.Process.Tests;

/// <summary>samples/Aspire. It is no project of the solution, so only this test compiles it.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class AspireTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell | Needs.Aspire)]
    public Task The_app_host_starts_three_nodes_of_one_cluster() => WithFolder(async folder =>
    {
        var port = FreePorts.InARow(9);
        int[] nodes = [port + 3, port + 4, port + 5];

        await using (var host = new WebService(AppHost(folder, port), Report))
        {
            await host.Prints("Distributed application started");
            foreach (var node in nodes) await WebService.Answers(node, "ready", "Healthy");
            using var http = new HttpClient();
            (await http.PutAsync($"http://localhost:{nodes[0]}/A1?buyer=ann", null)).EnsureSuccessStatusCode();

            foreach (var node in nodes) await WebService.Answers(node, "A1", "ann");
        }

        // Aspire's orchestrator stops the nodes after the app host has ended.
        await Eventually.Holds("the nodes have stopped", () => !Directory.GetDirectories("/proc").Any(UsesFolder));

        bool UsesFolder(string process)
        {
            try
            {
                return File.ReadAllText(Path.Combine(process, "environ")).Contains(folder, StringComparison.Ordinal);
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        }
    });

    static ProcessStartInfo AppHost(string folder, int port)
    {
        // Aspire looks for a container engine on the path. The sample must not need one.
        var path = Directory.CreateDirectory(Path.Combine(folder, "path")).FullName;
        var dotnet = File.CreateSymbolicLink(Path.Combine(path, "dotnet"), ThisMachine.PathOf("dotnet"));
        return new ProcessStartInfo(dotnet.FullName,
        [
            "run", "apphost.cs", "-c", ReadmeUser.Configuration, "--no-launch-profile", "--disable-build-servers",
            $"-p:AspireCliPath={ThisMachine.Prerequisites.Find("aspire")}", "--",
            $"--RaftPort={port}", $"--HttpPort={port + 3}", $"--DataDir={folder}/data",
        ])
        {
            WorkingDirectory = RepositoryRoot.PathOf("samples", "Aspire"),
            Environment =
            {
                ["PATH"] = path,
                // Aspire builds the nodes' project. Other tests are using the libraries that it references.
                ["BuildProjectReferences"] = "false",
                ["UseSharedCompilation"] = "false",
                ["MSBUILDDISABLENODEREUSE"] = "1",
                ["ASPIRE_HOME"] = Path.Combine(folder, "aspire"),
                ["ASPNETCORE_URLS"] = $"http://127.0.0.1:{port + 6}",
                ["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = $"http://127.0.0.1:{port + 7}",
                ["ASPIRE_RESOURCE_SERVICE_ENDPOINT_URL"] = $"http://127.0.0.1:{port + 8}",
                ["ASPIRE_ALLOW_UNSECURED_TRANSPORT"] = "true",
                ["ASPIRE_DASHBOARD_TELEMETRY_OPTOUT"] = "true",
                ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "true",
                ["ASPIRE_VERSION_CHECK_DISABLED"] = "true",
                ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "true",
                ["Raft__RequestTimeout"] = "1m",
            },
        };
    }
}
