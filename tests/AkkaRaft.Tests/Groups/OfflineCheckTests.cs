using System.IO.Hashing;

namespace AkkaRaft.Tests.Groups;

public sealed class OfflineCheckTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    static readonly (string Name, Action<string> Apply)[] Faults =
    [
        ("a command", data => Flip(data, "+log", "*.log", bytes => bytes.AsSpan().LastIndexOf("Increase"u8))),
        ("the log's files", data => Delete(data, "+log", "*.log")),
        ("the vote", data => Flip(data, "default", "vote", _ => 9)),
        ("no vote", data => Delete(data, "default", "vote")),
        ("the mark", data => Flip(data, "default", "log.group", _ => 9)),
        ("mark and vote", data => Array.ForEach(["log.group", "vote"], name => Flip(data, "default", name, _ => 9))),
        ("the snapshot", data => Flip(data, "default/snapshots", "snapshot-*", _ => SnapshotBlocks.PageBytes)),
        ("no snapshot", data => Delete(data, "default/snapshots", "*")),
        ("the directory", data => Flip(data, "default/snapshots", "snapshots", _ => 5)),
    ];

    [Theory, InlineData(1), InlineData(2), Slow]
    public async Task A_check_finds_each_fault_changes_nothing_and_predicts_the_next_start(int voters)
    {
        await using var cluster = await Stopped(voters);
        var (data, intact) = (DataOf(cluster), cluster.FileNamed("intact"));
        RaftOfflineLog.Read(data).IsIntact.ShouldBeTrue();
        Directory.Move(data, intact);

        foreach (var (name, apply) in Faults)
        {
            Copy(intact, data);
            apply(data);
            var before = Checksums(data);

            var log = RaftOfflineLog.Read(data);

            Checksums(data).ShouldBe(before, name);
            log.IsIntact.ShouldBeFalse(name);
            log.Journals.ShouldAllBe(journal => journal.Last < 1000, name);
            var node = log.Nodes.ShouldHaveSingleItem(name);
            (node.Outcome == RaftCheckOutcome.NeedsRecovery ? RaftCheckOutcome.NeedsReplacement : node.Outcome)
                .ShouldBe(await Start(cluster), $"{name}: {node}");
            await cluster.Stop(1);
            Directory.Delete(data, recursive: true);
        }
    }

    /// <summary>An only voter gained a peer, and crashed after the journal's write, before the vote file's.</summary>
    [Fact, Slow]
    public async Task A_check_promises_no_repair_that_an_outdated_vote_file_forbids()
    {
        await using var cluster = await Stopped(2);
        var folder = new DiskFolder(cluster.FolderOf(1));
        var (group, identity, state) = VoteFile.Read(folder).ShouldNotBeNull();
        var stored = new TaskCompletionSource<Exception?>();
        new VoteFile(folder, group).Store(identity,
            state with { Revision = state.Revision - 1, Basis = state.Basis!.Value with { IsOnlyVoter = true } },
            isIntact: true, stored.SetResult);
        (await stored.Task).ShouldBeNull();
        Faults[0].Apply(DataOf(cluster));

        RaftOfflineLog.Read(DataOf(cluster)).Nodes.ShouldHaveSingleItem().Outcome
            .ShouldBe(RaftCheckOutcome.NeedsRecovery);
        (await Start(cluster)).ShouldBe(RaftCheckOutcome.NeedsReplacement);
    }

    [Fact]
    public async Task Foreign_files_and_folders_are_ignored()
    {
        await using var cluster = await Stopped(1);
        var data = DataOf(cluster);
        Copy(cluster.FolderOf(1), Path.Combine(data, "default.bak"));
        List<DirectoryInfo> locked = [];
        foreach (var folder in new[] { "", "+log", "default", "default/snapshots" })
        {
            await File.WriteAllTextAsync(Path.Combine(data, folder, ".DS_Store"), "foreign");
            locked.Add(Directory.CreateDirectory(Path.Combine(data, folder, "lost+found")));
        }

        // Unreadable for root as well.
        await File.WriteAllTextAsync(Path.Combine(locked[0].FullName, WalMarker.FileName), "foreign");
        SetMode(UnixFileMode.None);
        try
        {
            var log = RaftOfflineLog.Read(data);

            (log.IsIntact, log.Nodes.Count).ShouldBe((true, 1));
            (await cluster.Start(1).Propose<long>(new Increase(0), Patience)).ShouldBePositive();
        }
        finally
        {
            SetMode(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        void SetMode(UnixFileMode mode)
        {
            foreach (var folder in locked)
            {
                if (!OperatingSystem.IsWindows()) folder.UnixFileMode = mode;
            }
        }
    }

    [Fact, Slow]
    public async Task A_real_repair_shows_in_the_status_until_a_leader_ends_it()
    {
        await using var cluster = await Stopped(2);
        Faults[0].Apply(DataOf(cluster));
        var group = cluster.Start(1);
        await group.WhenReady.WaitAsync(Patience);

        var told = await group.Client.Explain(group.Settings.NodeId, Patience);

        (told.Obstacle, told.Status.Repair.Faults).ShouldBe((RaftElectionObstacle.Repairing, 1));
        told.Status.Repair.LastFault.ShouldNotBeNull().ShouldContain(".log at byte");
        cluster.Start(2);
        var after = await Eventually.Holds("the repair ends", () => group.GetStatus(Patience),
            status => !status.Repair.IsRepairingLog);
        after.Repair.Faults.ShouldBe(1);
    }

    /// <summary>Node 1 has a vote file, a compacted log, and commands after its snapshot.</summary>
    static async Task<LocalCluster> Stopped(int voters)
    {
        var cluster = new LocalCluster(voters, more: "akka.raft.snapshot { entries = 4, trailing-entries = 0 }");
        var nodes = Enumerable.Range(1, voters).ToList();
        var group = nodes.ConvertAll(node => cluster.Start(node))[0];
        await Eventually.Holds("node 1 has a vote file and has compacted its log", async () =>
        {
            await group.Propose<long>(new Increase(1), Patience);
            return (await group.GetStatus(Patience)).BaseIndex > LogIndex.Zero
                && File.Exists(Path.Combine(cluster.FolderOf(1), VoteFile.FileName));
        });
        foreach (var node in nodes) await cluster.Stop(node);

        cluster.Configure("akka.raft.snapshot.entries = 100000");
        await nodes.ConvertAll(node => cluster.Start(node))[0].Propose<long>(new Increase(1), Patience);
        foreach (var node in nodes) await cluster.Stop(node);
        return cluster;
    }

    static async Task<RaftCheckOutcome> Start(LocalCluster cluster)
    {
        try
        {
            var group = cluster.Start(1);
            await group.WhenReady.WaitAsync(Patience);
            return (await group.Client.Explain(group.Settings.NodeId, Patience)).Obstacle
                == RaftElectionObstacle.Repairing ? RaftCheckOutcome.RepairsFromPeers : RaftCheckOutcome.RepairsLocally;
        }
        catch (Exception refused) when (refused is RaftNodeException or RaftStorageException)
        {
            return RaftCheckOutcome.NeedsReplacement;
        }
    }

    static string DataOf(LocalCluster cluster) => Path.GetDirectoryName(cluster.FolderOf(1))!;

    static string[] FilesIn(string folder) => Directory.GetFiles(folder, "*", SearchOption.AllDirectories);

    static string[] Checksums(string folder) => [.. FilesIn(folder).Order(StringComparer.Ordinal)
        .Select(file => $"{file} {Crc32.HashToUInt32(File.ReadAllBytes(file))}")];

    static void Copy(string from, string to)
    {
        foreach (var file in FilesIn(from))
        {
            var copy = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }
    }

    static void Delete(string data, string folder, string pattern) =>
        Array.ForEach(Directory.GetFiles(Path.Combine(data, folder), pattern), File.Delete);

    static void Flip(string data, string folder, string pattern, Func<byte[], int> place)
    {
        foreach (var file in Directory.GetFiles(Path.Combine(data, folder), pattern))
        {
            var bytes = File.ReadAllBytes(file);
            if (place(bytes) is var at && (at < 0 || at >= bytes.Length)) continue;
            bytes[at] ^= 1;
            File.WriteAllBytes(file, bytes);
        }
    }
}
