using System.Text.Json.Nodes;
using AkkaRaft.Samples.ClusterLauncher.Traffic;
using AkkaRaft.Tool;

namespace AkkaRaft.Process.Tests;

/// <summary>docs/internals/formats.md.</summary>
public sealed class ReleasesTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>At the end the group switches to the new format.</summary>
    [FactWith(Needs.Shell | Needs.History)]
    public Task A_rolling_upgrade_and_rollback_lose_nothing() => WithCluster(3, async cluster =>
    {
        var released = await ReleasedPrograms.Of("Hashmap");
        foreach (var node in cluster.Nodes) node.Program = released;
        await cluster.Start(Patience);
        await using var load = JudgedLoad.Start(cluster);
        await load.MakesProgress();

        await Become(cluster, cluster.Nodes[0], null, load);
        await ThePageShowsBothReleases(cluster);
        await Become(cluster, cluster.Nodes[1], null, load);
        await Become(cluster, cluster.Nodes[0], released, load);   // a rollback
        await Become(cluster, cluster.Nodes[0], null, load);
        await Become(cluster, cluster.Nodes[2], null, load);

        // All read the newest format, so the leader switches; that ends rollback.
        var old = cluster.Nodes[2];
        await StoresFormat(Release.NewestFormat, cluster, old.Id);
        (await old.Stop().WaitAsync(Patience)).ShouldBe(0);
        old.Program = released;
        old.Start();
        await Should.ThrowAsync<TimeoutException>(old.WhenReady(Patience));
        string.Join('\n', old.LastLines(20)).ShouldMatch(@"format version is \d|(later|newer) release");
        old.Program = null;
        old.Start();
        await old.WhenReady(Patience);

        await load.MakesProgress();
        await load.Judge(Report.WriteLine);

        // Clients may be upgraded last.
        foreach (var command in (string[][])[["add", "old client", "7"], ["get", "old client"]])
        {
            await using var client = ChildProcess.Start(HashmapProgram.StartedBy([], released,
                [.. command, "--peers", cluster.Peers, "--timeout", Hashmap.Timeout]));
            (await client.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', client.Errors.Lines));
            client.Output.Lines.ShouldBe(["7"]);
        }
    });

    /// <summary>The first leader of this build leaves that format, and release 0.6 reads what follows.</summary>
    [FactWith(Needs.Shell | Needs.History), Slow]
    public Task A_group_that_was_held_in_format_1_upgrades_and_rolls_back() => WithCluster(3, async cluster =>
    {
        var released = await ReleasedPrograms.Of("Hashmap");
        var held = new FileInfo(Path.Combine(Directory.CreateDirectory(cluster.DataFolder).FullName, "held.conf"));
        await File.WriteAllTextAsync(held.FullName, "akka.raft.max-format = 1");
        foreach (var node in cluster.Nodes) (node.Program, node.ConfigFile) = (released, held);
        await cluster.Start(Patience);
        await using var load = JudgedLoad.Start(cluster);
        await load.MakesProgress();
        await StoresFormat(1, cluster, cluster.Nodes[0].Id);

        cluster.Nodes[0].ConfigFile = null;
        await Become(cluster, cluster.Nodes[0], null, load);
        await StoresFormat(LastRelease.Format, cluster, cluster.Nodes[1].Id);
        await Become(cluster, cluster.Nodes[1], released, load);
        await Become(cluster, cluster.Nodes[0], released, load);

        await load.Judge(Report.WriteLine);
    });

    /// <summary>Release 0.6 holds a group's first election with a majority of its initial members.</summary>
    [FactWith(Needs.Shell | Needs.History), Slow]
    public Task A_group_whose_third_member_has_never_started_upgrades_and_then_admits_it() =>
        WithCluster(3, async cluster =>
    {
        var released = await ReleasedPrograms.Of("Hashmap");
        var (early, late) = (cluster.Nodes.Take(2).ToList(), cluster.Nodes[2]);
        foreach (var node in early)
        {
            node.Program = released;
            node.Start();
        }

        await using var client = Statuses.Client(cluster);
        await Patiently.Put(client, "0.6", "1");

        foreach (var node in early)
        {
            (await node.Stop().WaitAsync(Patience)).ShouldBe(0);
            node.Program = null;
            node.Start();
            await Patiently.Put(client, $"upgraded {node.Id}", "1");
        }

        late.Start();
        await StoresFormat(Release.NewestFormat, cluster, late.Id);
        await early[0].Kill();

        await Patiently.Put(client, "with the late member", "1");
        (await Patiently.Get(client, "0.6")).ShouldBe("1");
    });

    [FactWith(Needs.Shell | Needs.History), Slow]
    public Task A_node_with_its_journals_in_a_database_upgrades_and_rolls_back() => WithFolder(async folder =>
    {
        const string Only = "1=127.0.0.1:4711";
        var released = await ReleasedPrograms.Of("Hashmap");
        var visits = 0;
        foreach (var build in new[] { null, released, null, released })
        {
            var config = Path.Combine(folder, "database.conf");
            await File.WriteAllTextAsync(config, DatabaseIn(folder) + $"akka.raft.max-format = {LastRelease.Format}");
            string[] server = ["server", "1", Only, "--data", Path.Combine(folder, "data"), "--config", config];
            await using var node = ChildProcess.Start(HashmapProgram.StartedBy([], build, server));

            var added = await Hashmap.Run("add", "visits", "1", "--peers", Only, "--timeout", "60s");

            added.Output.Trim().ShouldBe($"{++visits}", string.Join('\n', node.Errors.Lines));
        }
    });

    static async Task ThePageShowsBothReleases(HashmapCluster cluster)
    {
        await using var client = ClusterClient.Connect(cluster);
        await using var page = await LocalPage.Start(client.Raft, 0);
        using var browser = new HttpClient();

        var group = await Eventually.Holds("all nodes on the page",
            async () => JsonNode.Parse(await browser.GetStringAsync($"{page.Address}/data"))!["groups"]![0]!,
            group => group["nodes"]!.AsArray().All(node => (bool)node!["answers"]!)
            && group["events"]!.AsArray().Count > 0);

        var old = $"{LastRelease.Number}.0";
        group["nodes"]!.AsArray().Select(node => (string?)node!["release"])
            .ShouldBe([typeof(Raft).Assembly.GetName().Version!.ToString(3), old, old]);
    }

    static string DatabaseIn(string folder) => $$"""
        akka.raft.journal.plugin-id = "akka.persistence.journal.shared"
        akka.raft.snapshot.plugin-id = "akka.persistence.snapshot-store.shared"
        akka.persistence.journal.shared {
          class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
          plugin-id = "akka.persistence.journal.shared"
          connection-string = "Data Source={{folder}}/journal.db"
          provider-name = "SQLite.MS"
          auto-initialize = on
          tag-write-mode = Csv
          replay-filter.mode = fail
        }
        akka.persistence.snapshot-store.shared {
          class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
          connection-string = "Data Source={{folder}}/snapshots.db"
          provider-name = "SQLite.MS"
          auto-initialize = on
        }

        """;

    /// <summary>Waits for the format on disk, since the node may learn of it earlier.</summary>
    static async Task StoresFormat(int format, HashmapCluster cluster, string node)
    {
        await using var client = Statuses.Client(cluster);
        var index = (await Statuses.When(client, node, $"to hear of format {format}",
            status => status.Upgrade?.Format == format)).LastEntry.Index;
        await Statuses.When(client, node, $"to store entry {index}", status => status.DurableIndex >= index);
    }

    /// <summary>The node then takes over, so that each build leads followers of the other.</summary>
    static async Task Become(HashmapCluster cluster, HashmapNode node, string? program, JudgedLoad load)
    {
        (await node.Stop().WaitAsync(Patience)).ShouldBe(0);
        node.Program = program;
        node.Start();
        await node.WhenReady(Patience);
        await load.MakesProgress();
        await using var client = ClusterClient.Connect(cluster);
        await Patiently.Do("a transfer", () => client.Raft.TransferLeadership(NodeId.Parse(node.Id)));
        await load.MakesProgress();
    }
}
