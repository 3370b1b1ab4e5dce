namespace AkkaRaft.Process.Tests.Deploy;

[Slow]
public sealed class MissingSqliteTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task Only_a_node_with_tables_on_disk_refuses_to_start() => WithFolder(async folder =>
    {
        // The host resolves libraries beside the deps file, and this one has a wrong path for the native SQLite.
        var program = Directory.CreateDirectory(Path.Combine(folder, "program")).FullName;
        foreach (var entry in Directory.GetFileSystemEntries(AppContext.BaseDirectory))
            File.CreateSymbolicLink(Path.Combine(program, Path.GetFileName(entry)), entry);
        var deps = await File.ReadAllTextAsync(Path.Combine(program, "hashmap.deps.json"));
        await File.WriteAllTextAsync(Path.Combine(program, "broken.json"),
            deps.Replace("/native/libe_sqlite3", "/missing/libe_sqlite3", StringComparison.Ordinal));

        await using var inMemory = Start(folder, "memory");
        await using var onDisk = Start(folder, "disk");

        await inMemory.Errors.WaitFor("the node", line => line == "ready", Patience);
        (await onDisk.Exited.WaitAsync(Patience)).ShouldNotBe(0);
        string.Join('\n', onDisk.Errors.Lines).ShouldContain("need SQLite, which cannot be loaded: Unable to load");
    });

    static ChildProcess Start(string folder, string store)
    {
        File.WriteAllText(Path.Combine(folder, $"{store}.conf"), $"akka.raft.table-store = {store}");
        string[] arguments =
        [
            "exec", "--depsfile", "program/broken.json", "program/hashmap.dll",
            "server", "1", $"1=127.0.0.1:{FreePort.Next()}", "--data", store, "--config", $"{store}.conf",
        ];
        return ChildProcess.Start(new("dotnet", arguments) { WorkingDirectory = folder });
    }
}
