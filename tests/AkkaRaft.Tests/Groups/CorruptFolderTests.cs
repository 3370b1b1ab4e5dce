using System.Security.Cryptography;

namespace AkkaRaft.Tests.Groups;

/// <summary>Real data folders with corrupt files: what is refused changes nothing, and the ways out work.</summary>
public sealed class CorruptFolderTests
{
    const long Marker = 7_777_777;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Without format 5 there is no second copy of it; release 0.2 writes it without a checksum.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_flipped_bit_in_the_groups_number_deletes_nothing(bool hasChecksum)
    {
        await using var cluster = await Written("akka.raft.max-format = 4");
        var mark = Path.Combine(cluster.FolderOf(1), LogMark.FileName);
        var intact = string.Concat(File.ReadLines(mark).Where(line => hasChecksum || line[0] != '#')
            .Select(line => line + '\n'));
        var at = intact.IndexOfAny([.. "0123456789"], intact.IndexOf("number=", StringComparison.Ordinal));
        await File.WriteAllTextAsync(mark, $"{intact[..at]}{(char)(intact[at] ^ 1)}{intact[(at + 1)..]}");

        (await Refusal(cluster)).ShouldContain(hasChecksum ? "checksum" : "has nothing of");

        await File.WriteAllTextAsync(mark, intact);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
        (await File.ReadAllTextAsync(mark)).ShouldContain("# crc32");
    }

    [Theory, InlineData(LogMark.FileName), InlineData(VoteFile.FileName)]
    public async Task A_single_node_writes_a_lost_small_file_again(string name)
    {
        await using var cluster = await Written();
        File.Delete(Path.Combine(cluster.FolderOf(1), name));

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);

        File.Exists(Path.Combine(cluster.FolderOf(1), name)).ShouldBeTrue();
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

    [Fact]
    public async Task A_node_that_has_lost_both_copies_of_its_vote_refuses()
    {
        await using var cluster = await Written(nodes: 3);
        File.Delete(Path.Combine(cluster.FolderOf(1), VoteFile.FileName));
        foreach (var file in Directory.GetFiles(LogOf(cluster, 1), "*.log")) File.Delete(file);

        (await Refusal(cluster)).ShouldContain("add it again");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_node_repairs_its_log_and_is_needed_for_the_majority_afterwards(bool isLogGone)
    {
        await using var cluster = await Written(nodes: 3);
        if (isLogGone) Directory.Delete(LogOf(cluster, 1), recursive: true);
        else FlipMarker(cluster, 1);

        for (var node = 1; node <= 3; node++) cluster.Start(node);
        await Eventually.Holds("the repair is complete", async () =>
            await cluster.Groups[2].Propose<long>(new Increase(0), Patience) > 0
            && VoteFile.TryRead(new DiskFolder(cluster.FolderOf(1))) is { State.Floor: null }
            && (await cluster.Groups[1].GetStatus(Patience)).AppliedIndex.Value > 8, Patience);
        await cluster.Stop(3);

        (await cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(Marker + 3);
    }

    /// <summary>Stopped nodes that have stored 1, <see cref="Marker"/> and 1.</summary>
    static async Task<LocalCluster> Written(string settings = "", int nodes = 1)
    {
        var cluster = new LocalCluster(nodes, more: settings);
        var all = Enumerable.Range(1, nodes).ToList();
        all.ForEach(node => cluster.Start(node));
        await Eventually.Holds("the group has its last format", async () => settings.Length > 0
            ? (await cluster.Groups[1].GetStatus(Patience)).Upgrade?.Format == Formats.OwnLog
            : all.TrueForAll(node => File.Exists(Path.Combine(cluster.FolderOf(node), VoteFile.FileName))), Patience);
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
        LogStorage.FolderIn(Path.GetDirectoryName(cluster.FolderOf(node))!);

    static void FlipMarker(LocalCluster cluster, int node)
    {
        var file = Directory.GetFiles(LogOf(cluster, node), "*.log")
            .Single(one => File.ReadAllBytes(one).AsSpan().IndexOf("7777777"u8) >= 0);
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.AsSpan().IndexOf("7777777"u8)] ^= 1;
        File.WriteAllBytes(file, bytes);
    }
}
