using AkkaRaft.Metrics;

namespace AkkaRaft.Tests.Metrics;

[Collection(Collector.Alone)]
public sealed class NodeMetricsTests
{
    const string Node = "group=default node=1";

    [Fact]
    public void A_commit_takes_the_time_of_the_nodes_own_clock_from_append_to_majority()
    {
        using var collector = new Collector("commits");
        var metrics = new NodeMetrics(Settings("commits"));
        var group = Leading(metrics);

        group.Propose(group[1], (1, "a"), (2, "b"));
        group.Tick(group[1], TimeSpan.FromMilliseconds(40));
        group.Stabilize(group.Nodes);
        metrics.Stepped(group[1].State);

        var commit = collector.Collect().ShouldHaveSingleItem();
        commit.Name.ShouldBe("akkaraft.commit.duration");
        (commit.Attributes, commit.Value, commit.Sum).ShouldBe((Node, 1, 0.04));
    }

    [Fact]
    public void What_a_deposed_leader_appended_is_never_measured()
    {
        using var collector = new Collector("deposed");
        var metrics = new NodeMetrics(Settings("deposed"));
        var group = Leading(metrics);
        group.Propose(group[1], (1, "a"));

        foreach (var node in group.Nodes) node.Clock += TimeSpan.FromSeconds(5);
        group.Step(group[2], Campaign.Instance);
        group.Stabilize(group.Nodes);
        group[1].IsLeader.ShouldBeFalse();
        metrics.Stepped(group[1].State);

        collector.Collect("akkaraft.commit.duration").ShouldBeEmpty();
    }

    [Fact]
    public void A_leader_that_is_heard_again_is_not_a_change()
    {
        using var collector = new Collector("changes");
        var metrics = new NodeMetrics(Settings("changes"));

        foreach (var term in new[] { 3, 3, 5 }) metrics.Follows(new Term(term));

        collector.Collect("akkaraft.leader.changes").ShouldBe(new Dictionary<string, double> { [Node] = 2 });
    }

    [Fact]
    public void A_leader_reports_how_far_each_peer_is_behind_and_only_while_it_takes_part()
    {
        using var collector = new Collector("lags");
        var metrics = new NodeMetrics(Settings("lags"));
        RaftMeter.Add(metrics);
        var group = Leading(metrics);
        group.Cut(1, 3);
        group.Propose(group[1], (1, "a"), (2, "b"));
        group.Stabilize(group.Nodes);

        metrics.Sample(group[1].State);

        collector.Collect("akkaraft.peer.lag").ShouldBe(
            new Dictionary<string, double> { [$"{Node} peer=2"] = 0, [$"{Node} peer=3"] = 2 }, ignoreOrder: true);
        metrics.Became(RaftRole.Recovering);
        collector.Collect("akkaraft.peer.lag").ShouldBeEmpty();
        collector.Collect("akkaraft.node.role").Single(role => role.Value == 1).Key.ShouldBe($"{Node} role=recovering");
        RaftMeter.Remove(metrics);
        collector.Collect("akkaraft.node.role").ShouldBeEmpty();
    }

    [Fact]
    public void A_repair_shows_while_it_lasts_and_stays_counted()
    {
        using var collector = new Collector("repairs");
        var found = 0;
        var metrics = new NodeMetrics(Settings("repairs")) { CorruptionsFound = () => found };
        RaftMeter.Add(metrics);
        var state = new CoreCluster(3)[1].State;
        Shown().ShouldBe((0, 0));

        found++;
        state.Repair = new RepairState(VoteFloor.Open(new Term(1)), 1);
        Shown().ShouldBe((1, 1));
        (state.Repair, state.ReplaceSnapshotAt) = (null, TimeSpan.Zero);
        Shown().ShouldBe((1, 1));
        state.ReplaceSnapshotAt = null;
        Shown().ShouldBe((0, 1));
        RaftMeter.Remove(metrics);

        (double, double) Shown()
        {
            metrics.Sample(state);
            return (collector.Collect("akkaraft.node.repairing")[Node],
                collector.Collect("akkaraft.storage.corruptions")[Node]);
        }
    }

    /// <summary>No other test listens meanwhile: all that do are in this collection.</summary>
    [Fact]
    public void Without_a_listener_a_write_costs_no_memory()
    {
        var metrics = new NodeMetrics(Settings("silent"));
        var group = Leading(new NodeMetrics(Settings("silent")));
        var state = group[1].State;
        var append = new AppendToLog(1, EntryId.Zero, Entries.Log("1"));
        Write();

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var write = 0; write < 1000; write++) Write();
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBe(0);

        void Write()
        {
            metrics.Appended(append, state);
            metrics.Stored(TimeSpan.FromMilliseconds(1));
            metrics.Stepped(state);
            metrics.Applied(1);
            metrics.Sample(state);
        }
    }

    static CoreCluster Leading(NodeMetrics metrics)
    {
        var group = new CoreCluster(3);
        group.Step(group[1], Campaign.Instance);
        group.Stabilize(group.Nodes);
        group[1].IsLeader.ShouldBeTrue();
        group.OnEffect = (node, effect) =>
        {
            if (node.Number == 1 && effect is AppendToLog append) metrics.Appended(append, node.State);
        };
        return group;
    }

    static RaftSettings Settings(string cluster) => RaftSettings.Create(ConfigurationFactory.ParseString($$"""
        cluster-id = {{cluster}}
        node-id = "1"
        members = ["1=127.0.0.1:4001"]
        data-dir = unused
        """));
}
