using System.Security.Cryptography;

namespace AkkaRaft.Tests.Groups;

/// <summary>Real data folders with corrupt files: a refused start changes nothing, and the remedies work.</summary>
public sealed class CorruptFolderTests
{
    const long Marker = 7_777_777;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>A folder of format 4 has no second copy of it, and perhaps no checksum.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_flipped_bit_in_the_groups_number_deletes_nothing(bool hasChecksum)
    {
        await using var cluster = await Written();
        File.Delete(Path.Combine(cluster.FolderOf(1), VoteFile.FileName));
        var mark = Path.Combine(cluster.FolderOf(1), WalMarker.FileName);
        var intact = string.Concat(File.ReadLines(mark).Where(line => hasChecksum || line[0] != '#')
            .Select(line => line + '\n'));
        var at = intact.IndexOfAny([.. "0123456789"], intact.IndexOf("number=", StringComparison.Ordinal));
        await File.WriteAllTextAsync(mark, $"{intact[..at]}{(char)(intact[at] ^ 1)}{intact[(at + 1)..]}");

        (await Refusal(cluster)).ShouldContain(hasChecksum ? "checksum" : "has no data of");

        await File.WriteAllTextAsync(mark, intact);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
        (await File.ReadAllTextAsync(mark)).ShouldContain("# crc32");
    }

    [Theory, InlineData(WalMarker.FileName), InlineData(VoteFile.FileName)]
    public async Task A_single_node_writes_a_lost_small_file_again(string name)
    {
        await using var cluster = await Written();
        File.Delete(Path.Combine(cluster.FolderOf(1), name));

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);

        File.Exists(Path.Combine(cluster.FolderOf(1), name)).ShouldBeTrue();
        (await cluster.Groups[1].GetStatus(Patience)).Repair.Faults.ShouldBe(1);
    }

    [Fact]
    public async Task A_groups_number_that_has_lost_its_checksum_is_taken_from_the_vote_file()
    {
        await using var cluster = await Written();
        var mark = Path.Combine(cluster.FolderOf(1), WalMarker.FileName);
        Flip(mark, bytes => bytes.AsSpan().IndexOf("crc32"u8));
        Flip(mark, bytes => bytes.AsSpan().IndexOfAnyInRange((byte)'2', (byte)'9'));

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
    }

    [Fact]
    public async Task A_flipped_bit_in_the_file_for_earlier_releases_stops_no_node()
    {
        await using var cluster = await Written();
        Flip(GroupFolder.JournalFileIn(cluster.FolderOf(1)), _ => 10);

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
    }

    [Theory, InlineData("+log/*.log"), InlineData("default/log.group")]
    public async Task A_running_node_reports_deleted_files_and_loses_nothing(string files)
    {
        await using var cluster = await Written();
        var group = cluster.Start(1, settings => settings.WithScrubInterval(TimeSpan.FromSeconds(1)));
        await group.Propose<long>(new Increase(1), Patience);
        foreach (var file in Directory.GetFiles(Path.Combine(cluster.FolderOf(1), ".."), files)) File.Delete(file);

        await Eventually.Holds("it has noticed", async () => (await group.GetStatus(Patience)).Repair.Faults > 0,
            Patience);
        // The first write begins a new segment, and the old events move with the following ones.
        for (var i = 0; i < 4; i++) await group.Propose<long>(new Increase(1), Patience);
        await cluster.Stop(1);

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 8);
    }

    [Theory, InlineData(1), InlineData(3), Slow]
    public async Task Recover_refuses_a_node_whose_state_is_lost_with_its_snapshot(int nodes)
    {
        await using var cluster = await Written(nodes: nodes);
        for (var node = 1; node <= nodes; node++)
            cluster.Start(node, settings => settings.WithSnapshotEntries(5).WithSnapshotTrailingEntries(0));
        for (var i = 0; i < 10; i++) await cluster.Groups[1].Propose<long>(new Increase(0), Patience);
        await Eventually.Holds("its log is compacted", async () => await cluster.Groups[1].GetStatus(Patience)
            is { BaseIndex.Value: > 0, Snapshot.Taking: null }, Patience);
        for (var node = nodes; node >= 1; node--) await cluster.Stop(node);
        // The stop may have interrupted a further snapshot before its first byte.
        foreach (var file in Directory.GetFiles(Path.Combine(cluster.FolderOf(1), "snapshots"), "snapshot-*")
            .Where(file => File.ReadAllBytes(file).AsSpan().ContainsAnyExcept((byte)0)))
            Flip(file, bytes => bytes.AsSpan().LastIndexOfAnyExcept((byte)0));

        var refused = await Should.ThrowAsync<RaftStorageException>(() => cluster.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            node.Report.Corruption.ShouldNotBeNull().ShouldContain("snapshot");
            return await node.Recover(new NodeId("1"));
        }));

        refused.Message.ShouldContain("restore a backup");
        RaftOfflineLog.Read(Path.GetDirectoryName(cluster.FolderOf(1))!).Nodes.ShouldHaveSingleItem().Outcome
            .ShouldBe(nodes == 1 ? RaftCheckOutcome.NeedsReplacement : RaftCheckOutcome.RepairsFromPeers);
    }

    [Fact]
    public async Task A_single_node_with_a_corrupt_entry_refuses_and_recover_keeps_what_precedes_it()
    {
        await using var cluster = await Written();
        FlipMarker(cluster, 1);

        (await Refusal(cluster)).ShouldContain("recover");

        await cluster.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            node.Report.Corruption.ShouldNotBeNull().ShouldContain(".log at byte");
            node.Report.MayHaveAcknowledged.ShouldNotBeNull();
            return await node.Recover(new NodeId("1"));
        });
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(2);
    }

    [Fact, Slow]
    public async Task A_node_that_has_lost_both_copies_of_its_vote_refuses()
    {
        await using var cluster = await Written(nodes: 3);
        File.Delete(Path.Combine(cluster.FolderOf(1), VoteFile.FileName));
        foreach (var file in Directory.GetFiles(LogOf(cluster, 1), "*.log")) File.Delete(file);

        (await Refusal(cluster)).ShouldContain("add it again");
    }

    [Theory, InlineData(false), InlineData(true), Slow]
    public async Task A_node_repairs_its_log_and_is_needed_for_the_majority_afterwards(bool isLogGone)
    {
        await using var cluster = await Written(nodes: 3);
        if (isLogGone) Directory.Delete(LogOf(cluster, 1), recursive: true);
        else FlipMarker(cluster, 1);
        RaftOfflineLog.Read(Path.GetDirectoryName(cluster.FolderOf(1))!).Nodes.ShouldHaveSingleItem().Outcome
            .ShouldBe(RaftCheckOutcome.RepairsFromPeers);

        for (var node = 1; node <= 3; node++) cluster.Start(node);
        await Eventually.Holds("the repair is complete", async () =>
            await cluster.Groups[2].Propose<long>(new Increase(0), Patience) > 0
            && VoteFile.TryRead(new DiskFolder(cluster.FolderOf(1))) is { State.Floor: null }
            && (await cluster.Groups[1].GetStatus(Patience)).AppliedIndex.Value > 8, Patience);
        await cluster.Stop(3);

        (await cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
    }

    /// <summary>Stopped nodes that have stored 1, <see cref="Marker"/> and 1.</summary>
    static async Task<LocalCluster> Written(int nodes = 1)
    {
        var cluster = new LocalCluster(nodes);
        var all = Enumerable.Range(1, nodes).ToList();
        all.ForEach(node => cluster.Start(node));
        await Eventually.Holds("the second copies",
            () => all.TrueForAll(node => File.Exists(Path.Combine(cluster.FolderOf(node), VoteFile.FileName))));
        foreach (var by in (long[])[1, Marker, 1]) await cluster.Groups[1].Propose<long>(new Increase(by), Patience);
        var last = (await cluster.Groups[1].GetStatus(Patience)).LastEntry.Index;
        foreach (var node in all)
        {
            await Eventually.Holds("it has all", async () =>
                (await cluster.Groups[node].GetStatus(Patience)).AppliedIndex >= last, Patience);
        }

        foreach (var node in all) await cluster.Stop(node);
        return cluster;
    }

    /// <summary>Starts node 1, which must refuse and leave all files as they are.</summary>
    static async Task<string> Refusal(LocalCluster cluster)
    {
        var before = Files();
        var refused = await Should.ThrowAsync<Exception>(() => cluster.Start(1).WhenReady.WaitAsync(Patience));
        await cluster.Stop(1);
        Files().ShouldBe(before);
        return refused.Message;

        string[] Files() =>
        [
            .. Directory.GetFiles(Path.GetDirectoryName(cluster.FolderOf(1))!, "*", SearchOption.AllDirectories)
                .Order().Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
        ];
    }

    static string LogOf(LocalCluster cluster, int node) =>
        WalStorage.FolderIn(Path.GetDirectoryName(cluster.FolderOf(node))!);

    static void FlipMarker(LocalCluster cluster, int node)
    {
        var file = Directory.GetFiles(LogOf(cluster, node), "*.log")
            .Single(one => File.ReadAllBytes(one).AsSpan().IndexOf("7777777"u8) >= 0);
        Flip(file, bytes => bytes.AsSpan().IndexOf("7777777"u8));
    }

    static void Flip(string file, Func<byte[], int> place)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[place(bytes)] ^= 1;
        File.WriteAllBytes(file, bytes);
    }
}
