using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Nodes with corrupt files, on the real log and snapshot files.</summary>
public sealed class SelfRepairTests : IDisposable
{
    SimulatedCluster _cluster = null!;
    int _lines;
    int _leader;

    int Hurt => (_leader % 3) + 1;

    int Third => (Hurt % 3) + 1;

    public void Dispose() => _cluster?.Dispose();

    /// <summary>Before the closing batch only the bytes distinguish it from a torn write.</summary>
    [Theory, InlineData(0), InlineData(200)]
    public void A_flipped_bit_in_the_last_write_elects_no_leader_without_it(int idleMilliseconds)
    {
        Start();
        _cluster.Crash(Third);
        Write(1);
        _cluster.RunFor(idleMilliseconds.Milliseconds());
        _cluster.Crash(_leader);
        _cluster.Crash(Hurt);
        CorruptLast("line6");

        _cluster.Restart(Hurt);
        _cluster.Restart(Third);
        _cluster.RunFor(20.Seconds());

        _cluster.Leader.ShouldBeNull();
        StateOf(Hurt).Repair!.Floor.IsOpen.ShouldBe(idleMilliseconds == 0);
        _cluster.Restart(_leader);
        ExpectAllLines();
    }

    [Theory]
    [InlineData(NodeFile.Log, Corruption.Deletion)]
    [InlineData(NodeFile.Log, Corruption.Truncation)]
    [InlineData(NodeFile.Snapshot, Corruption.ReadError)]
    [InlineData(NodeFile.SnapshotDirectory, Corruption.Noise)]
    public void A_follower_repairs_itself_without_an_election_or_a_membership_change(NodeFile file, Corruption how)
    {
        Start(lines: 25);
        var (term, members) = (StateOf(_leader).Term, _cluster.Counters.Reconfigurations);
        _cluster.Crash(Hurt);
        _cluster.Corrupt(Hurt, file, how).ShouldBeTrue();

        _cluster.Restart(Hurt);
        Write(3);

        ExpectAllLines();
        (StateOf(_leader).Term, _cluster.Counters.Reconfigurations).ShouldBe((term, members));
        _cluster.Counters.Repairs.ShouldBe(1);
    }

    [Fact]
    public void Two_corrupt_nodes_elect_the_intact_third()
    {
        Start();
        CrashAll();
        CorruptLast("line2", node: 1);
        CorruptLast("line4", node: 2);

        _cluster.Start();

        ExpectAllLines();
        _cluster.Counters.Repairs.ShouldBe(2);
    }

    [Fact]
    public void With_corruption_on_all_nodes_each_keeps_its_files_and_waits_until_an_operator_accepts_the_loss()
    {
        Start();
        CrashAll();
        for (var node = 1; node <= 3; node++) CorruptLast($"line{node + 1}", node: node);

        for (var start = 0; start < 2; start++)
        {
            _cluster.Start();
            _cluster.RunFor(10.Seconds());
            _cluster.Leader.ShouldBeNull();
            CrashAll();
        }

        for (var node = 1; node <= 3; node++) Find(node, "line5").ShouldNotBeNull();
        var report = _cluster.Recover(3, 3);
        report.MayHaveAcknowledged.ShouldBeNull();
        _cluster.Restart(3);
        _cluster.SendUntilDone(new ReadLines()).Result!.Output.ShouldBe("line1 line2 line3");
    }

    [Fact]
    [Trait("Category", "Properties"), Slow]
    public void A_crash_at_any_step_of_a_repair_keeps_the_floor()
    {
        for (var messages = 1; messages < 140; messages += PropertyHunt.IsLong ? 3 : 9)
        {
            Start(seed: (ulong)messages);
            _cluster.Crash(Third);
            Write(1);
            CrashAll();
            CorruptLast("line2");

            _cluster.Restart(Hurt);
            _cluster.CrashAfter(Hurt, messages);
            _cluster.RunFor(1.Seconds());
            _cluster.Crash(Hurt);
            _cluster.Restart(Hurt);
            _cluster.Restart(Third);
            _cluster.RunFor(3.Seconds());

            _cluster.Leader.ShouldBeNull($"after {messages} messages");
            _cluster.Restart(_leader);
            ExpectAllLines();
        }
    }

    /// <summary>Its log shows a configuration in which it is the only voter.</summary>
    [Fact]
    public void The_first_member_of_a_grown_group_does_not_lead_alone_on_what_is_left()
    {
        Start(nodes: 1, spares: 2);
        foreach (var spare in (int[])[2, 3])
        {
            _cluster.AddMember(spare);
            _cluster.RunUntil(new Condition("it votes", _ => StateOf(1).Quorum.Voters.Length == spare));
            Write(1);
        }

        CrashAll();
        CorruptLast("line2", node: 1);

        _cluster.Restart(1);
        _cluster.RunFor(10.Seconds());

        (StateOf(1).IsOnlyVoter, StateOf(1).Role).ShouldBe((true, RaftRole.Follower));
        _cluster.Start();
        ExpectAllLines();
    }

    [Fact]
    public void A_recovered_node_stays_in_its_history_when_it_loses_the_entry_that_began_it()
    {
        Start();
        _cluster.RecoverFrom(1);
        _cluster.MendRecoveries();
        ExpectAllLines();
        CrashAll();
        CorruptLast("line2", node: 1);

        _cluster.Start();

        ExpectAllLines();
        _cluster.Counters.Repairs.ShouldBe(1);
    }

    /// <summary>It needs no peer: the node has a good copy in memory.</summary>
    [Theory, InlineData(NodeFile.Log), InlineData(NodeFile.Snapshot), InlineData(NodeFile.Vote)]
    public void The_scrub_repairs_a_running_single_node_from_memory(NodeFile file)
    {
        Start(nodes: 1, lines: 23, scrub: 1.Seconds());
        var data = _cluster.AllNodes[0].Disk.Data;
        if (file == NodeFile.Log) CorruptLast("line23", node: 1);
        else if (file == NodeFile.Snapshot) _cluster.DamageSnapshot(1);
        else data.Group(_cluster.World.GroupId).Find(VoteFile.FileName)!.Flip(9);

        _cluster.RunFor(5.Seconds());
        _cluster.Crash(1);
        _cluster.Restart(1);

        ExpectAllLines();
        VoteFile.TryRead(data.Group(_cluster.World.GroupId)).ShouldNotBeNull();
    }

    [Theory, InlineData(NodeFile.Log), InlineData(NodeFile.Snapshot), InlineData(NodeFile.Vote)]
    [InlineData(NodeFile.LogGroup)]
    public void The_scrub_writes_files_again_that_were_deleted_under_a_running_node(NodeFile file)
    {
        Start(nodes: 1, lines: 23, scrub: 1.Seconds());
        _cluster.RunFor(3.Seconds());
        var (node, group) = (_cluster.AllNodes[0], _cluster.World.GroupId);
        var (folder, prefix) = file switch
        {
            NodeFile.Log => (node.Disk.Data.Log, "0"),
            NodeFile.Snapshot => (node.Disk.Data.Snapshots(group), "snapshot-"),
            _ => (node.Disk.Data.Group(group), file == NodeFile.Vote ? VoteFile.FileName : WalMarker.FileName),
        };
        foreach (var name in Files()) node.Corruption.Do(folder, name, 0, Corruption.Deletion);
        Write(2);

        _cluster.RunFor(3.Seconds());

        Files().ShouldNotBeEmpty();
        _cluster.Crash(1);
        _cluster.Restart(1);
        ExpectAllLines();

        List<string> Files() => [.. folder.List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];
    }

    [Fact, Slow]
    public void A_single_node_starts_after_a_crash_at_any_step_that_follows_its_rewrite()
    {
        for (var messages = 1; messages < 60; messages += 2)
        {
            Start(nodes: 1, seed: (ulong)messages, scrub: 1.Seconds());
            CorruptLast("line3", node: 1);
            _cluster.RunUntil(new Condition("it repairs", _ => _cluster.AllNodes[0].View.State?.Repair is not null));

            _cluster.CrashAfter(1, messages);
            _cluster.RunFor(300.Milliseconds());
            _cluster.Crash(1);
            _cluster.Restart(1);

            ExpectAllLines();
        }
    }

    /// <summary>As after a crash between the two writes of a term that came while only the file was written.</summary>
    [Fact]
    public void Of_two_copies_of_the_vote_with_one_revision_the_journal_counts()
    {
        Start();
        _cluster.Crash(Hurt);
        var folder = _cluster.AllNodes[Hurt - 1].Disk.Data.Group(_cluster.World.GroupId);
        var (group, identity, state) = VoteFile.Read(folder)!;
        new VoteFile(folder, group).Store(identity, state with { Term = Term.Zero, VotedFor = null }, true, _ => { });
        _cluster.RunFor(1.Seconds());

        _cluster.Restart(Hurt);

        ExpectAllLines();
    }

    [Fact]
    public void A_snapshot_that_was_installed_just_before_a_crash_and_is_corrupt_leaves_the_old_log()
    {
        Start(lines: 1, snapshotEntries: 40);
        _cluster.Crash(Hurt);
        Write(60);
        _cluster.SetDiskFaults(Hurt, DiskFaults.None with { CrashKeepsWhole = 0, CrashKeepsPrefix = 0 });
        _cluster.Restart(Hurt);
        var disk = _cluster.AllNodes[Hurt - 1].View.Disk;
        _cluster.RunUntil(new Condition("the snapshot is stored, and the log is the old one", _ => disk.IsLogVoid));
        _cluster.Crash(Hurt);
        var old = disk.LogLast;
        (disk.IsLogVoid, disk.LogBase).ShouldBe((true, EntryId.Zero));
        _cluster.Corrupt(Hurt, NodeFile.Snapshot).ShouldBeTrue();

        _cluster.Restart(Hurt);
        _cluster.RunUntil(new Condition("it runs", _ => _cluster.AllNodes[Hurt - 1].View.State is not null));

        StateOf(Hurt).Log.Last.ShouldBe(old);
        StateOf(Hurt).Repair!.Floor.IsOpen.ShouldBeFalse();
        ExpectAllLines();
    }

    [Fact]
    public void A_read_error_that_passes_discards_nothing()
    {
        Start();
        _cluster.Crash(Hurt);
        var log = _cluster.AllNodes[Hurt - 1].Disk.Data.Log;
        var files = log.List().Select(name => (File: log.Find(name)!, Bytes: log.Find(name)!.Bytes.ToArray())).ToList();
        foreach (var (file, bytes) in files)
        {
            for (var block = 0; block < bytes.Length / SegmentLayout.Block; block++)
                file.Corrupt(block, Corruption.ReadError, _cluster.World.Random);
        }

        _cluster.Restart(Hurt);
        _cluster.RunFor(700.Milliseconds());
        files.ForEach(one => one.File.Write(one.Bytes, 0));

        ExpectAllLines();
        _cluster.Counters.Repairs.ShouldBe(0);
    }

    [Fact]
    public void A_snapshot_that_fails_to_be_stored_while_it_comes_again_is_restored_anyway()
    {
        Start(lines: 25);
        _cluster.Crash(Hurt);
        _cluster.Corrupt(Hurt, NodeFile.Snapshot).ShouldBeTrue();
        _cluster.FailInstall(Hurt);

        _cluster.Restart(Hurt);

        ExpectAllLines();
        _cluster.Counters.WritesFailed.ShouldBe(1);
    }

    /// <summary>All cases: <c>./build.sh simulate --corruption-sweep</c>.</summary>
    [Fact]
    [Trait("Category", "Properties"), Slow]
    public void No_fault_of_one_block_is_refused_or_loses_a_write()
    {
        var results = CorruptionSweep.Run(stride: PropertyHunt.IsLong ? 5 : 13, threads: 1);

        results.Where(one => one.Outcome > SweepOutcome.Repaired).ShouldBeEmpty();
        results.Count(one => one.Outcome == SweepOutcome.Repaired).ShouldBeGreaterThan(20);
    }

    void Start(int nodes = 3, int spares = 0, int lines = 5, ulong seed = 1, TimeSpan? scrub = null,
        int? snapshotEntries = null)
    {
        _cluster?.Dispose();
        _cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = nodes,
            Spares = spares,
            StateMachine = () => new Journaled(),
            Fingerprint = machine => ((Journaled)machine).State,
            Settings = settings => settings.WithSnapshotEntries(snapshotEntries ?? (lines > 5 ? 20 : 1000))
                .WithSnapshotTrailingEntries(1).WithScrubInterval(scrub ?? settings.ScrubInterval),
        });
        _cluster.Start();
        _cluster.RunUntil(Conditions.LeaderElected);
        (_lines, _leader) = (0, _cluster.Leader!.Value);
        Write(lines);
        _cluster.RunFor(500.Milliseconds());
    }

    void Write(int count)
    {
        for (var i = 0; i < count; i++) _cluster.SendUntilDone(new AddLine($"line{++_lines}"));
    }

    void CrashAll()
    {
        _cluster.RunFor(200.Milliseconds());
        for (var node = 1; node <= _cluster.Nodes; node++) _cluster.Crash(node);
    }

    void ExpectAllLines()
    {
        _cluster.SendUntilDone(new ReadLines()).Result!.Output
            .ShouldBe(string.Join(' ', Enumerable.Range(1, _lines).Select(line => $"line{line}")));
        _cluster.RunUntil(Conditions.Converged);
    }

    NodeState StateOf(int node) => _cluster.AllNodes[node - 1].View.State.ShouldNotBeNull();

    /// <summary>Flips a bit in the newest copy of the text in the log.</summary>
    void CorruptLast(string text, int? node = null)
    {
        var (file, at) = Find(node ?? Hurt, text).ShouldNotBeNull();
        file.Flip(at);
    }

    (TestKit.Storage.SimulatedFile File, int At)? Find(int node, string text)
    {
        var log = _cluster.AllNodes[node - 1].Disk.Data.Log;
        foreach (var file in log.List().Reverse().Select(log.Find))
        {
            var at = file!.Bytes.LastIndexOf(System.Text.Encoding.ASCII.GetBytes(text));
            if (at >= 0) return (file, at);
        }

        return null;
    }
}
