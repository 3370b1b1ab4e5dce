using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>A failed test leaves its nodes' logs in artifacts/process-tests.</summary>
[Trait("Category", "process")]
public abstract class ClusterTest(ITestOutputHelper output)
{
    /// <summary>Much more than needed: a busy machine is slow.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    internal ITestOutputHelper Report { get; } = Patiently.ReportsTo(output);

    /// <summary>The nodes are not started yet. <paramref name="configFile"/> gets the test's folder.</summary>
    internal Task WithCluster(
        int nodes, Func<HashmapCluster, Task> test, string[]? serverArguments = null,
        [CallerMemberName] string name = "", Func<string, FileInfo>? configFile = null) => WithFolder(async folder =>
    {
        await using var cluster = new HashmapCluster(nodes, folder, null, ["--log", "info", .. serverArguments ?? []])
            { ConfigFile = configFile?.Invoke(folder) };
        await test(cluster);
    }, name);

    internal async Task WithFolder(Func<string, Task> test, [CallerMemberName] string name = "")
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-test-");
        try
        {
            await test(folder.FullName);
        }
        catch
        {
            KeepLogs(folder, name);
            throw;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    void KeepLogs(DirectoryInfo folder, string test)
    {
        var artifacts = Directory.CreateDirectory(RepositoryRoot.PathOf("artifacts", "process-tests", test));
        foreach (var file in folder.EnumerateFiles().Where(f => f.Extension is ".log" or ".txt" or ".svg"))
            file.CopyTo(Path.Combine(artifacts.FullName, file.Name), overwrite: true);
        Report.WriteLine($"The nodes' logs are in {artifacts.FullName}.");
        // Of a run on a build machine, often only the console's output remains.
        foreach (var log in folder.EnumerateFiles("*.log").OrderBy(file => file.Name))
        {
            var end = File.ReadLines(Path.Combine(artifacts.FullName, log.Name)).TakeLast(10);
            Report.WriteLine($"The end of {log.Name}:\n  {string.Join("\n  ", end)}");
        }
    }
}
