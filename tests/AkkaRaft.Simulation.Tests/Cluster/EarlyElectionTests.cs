using AkkaRaft.Consensus;
using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>True and false signs that a leader's process has ended.</summary>
public sealed class EarlyElectionTests
{
    static readonly TimeSpan Promise = 600.Milliseconds();
    static readonly TimeSpan Heartbeat = 100.Milliseconds();

    [Theory, InlineData(3, false), InlineData(3, true), InlineData(5, false), InlineData(5, true), Slow]
    public void A_write_follows_a_crash_of_the_leader_within_a_heartbeat_interval(int nodes, bool isIdle)
    {
        for (var seed = 1ul; seed <= 10; seed++)
        {
            using var cluster = Started(seed, nodes);
            if (isIdle) cluster.RunFor(5.Seconds());
            var write = cluster.Propose(new Set(2));
            cluster.RunFor(isIdle ? TimeSpan.Zero : TimeSpan.FromMicroseconds(300 * (long)seed));
            var crashed = cluster.Now;

            cluster.CrashLeader();
            cluster.RunUntil(write.Ended);
            cluster.SendUntilDone(new Set(3));

            (cluster.Now - crashed).ShouldBeLessThan(Heartbeat, $"seed {seed}");
            cluster.Counters.Elections.ShouldBe(2);
        }
    }

    [Fact]
    public void A_node_that_has_joined_watches_its_first_leader()
    {
        using var cluster = Started(1, nodes: 2, spares: 1);
        var leader = cluster.Leader!.Value;
        // Its first append is lost, so a heartbeat comes before the entries that name the leader.
        cluster.CutOneWay(leader, 3);
        cluster.AddMember(3);
        cluster.RunFor(2 * Heartbeat);
        cluster.Heal();
        cluster.RunFor(3.Seconds());
        var crashed = cluster.Now;

        cluster.Crash(leader);
        cluster.SendUntilDone(new Set(2));

        (cluster.Now - crashed).ShouldBeLessThan(Heartbeat);
    }

    [Theory, InlineData("lost host"), InlineData("pause"), InlineData("lease reads")]
    public void Other_failures_take_the_election_timeout(string failure)
    {
        using var cluster = Started(1, hasLeases: failure == "lease reads");
        var (old, failed) = (cluster.Leader!.Value, cluster.Now);

        if (failure == "lost host") cluster.Isolate(old);
        if (failure == "pause") cluster.Pause(old);
        else cluster.Crash(old);
        cluster.RunUntil(Elections(2));

        (cluster.Now - failed).ShouldBeGreaterThan(Promise - Heartbeat);
    }

    [Fact]
    public void Closed_connections_alone_depose_no_leader()
    {
        using var cluster = Started(1);

        for (var i = 0; i < 50; i++)
        {
            cluster.CloseConnections(cluster.Leader!.Value);
            cluster.RunFor(70.Milliseconds());
        }

        (cluster.Counters.LeaderAlarms, cluster.Counters.Elections).ShouldBe((0, 1));
    }

    [Fact]
    public void Endless_false_alarms_cost_few_elections()
    {
        using var cluster = Started(1);

        for (var i = 0; i < 600; i++)
        {
            cluster.CloseConnections(cluster.Leader ?? 1, refuseFor: Heartbeat);
            cluster.RunFor(40.Milliseconds());
        }

        // In 24 s each of three nodes heeds alarms of 11 terms at most, and an election takes two of them.
        cluster.Counters.Elections.ShouldBeInRange(5, 17);
    }

    /// <summary>The followers have lease reads off: only the leader's setting may decide.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void A_false_alarm_causes_no_stale_lease_read(bool leaderHasLeases)
    {
        using var cluster = Started(1, hasLeases: true);
        for (var node = 1; node <= 3; node++)
        {
            if (node == cluster.Leader && leaderHasLeases) continue;
            cluster.DisableLeaseReads(node);
            cluster.RunFor(3.Seconds());
        }

        var old = cluster.Leader!.Value;
        cluster.SendUntilDone(new Read(), client: 2);
        cluster.CloseConnections(old, refuseFor: Heartbeat);
        cluster.StallLinks(old, 5.Seconds());
        var alarmed = cluster.Now;
        cluster.RunUntil(Elections(cluster.Counters.Elections + 1));
        (cluster.Now - alarmed > Heartbeat).ShouldBe(leaderHasLeases);
        var write = cluster.Propose(new Set(2));
        cluster.RunUntil(write.Ended);

        var read = cluster.Query(new Read(), client: 2, read: new SimulatedRead(ReadConsistency.Lease, old));
        cluster.RunUntil(read.Ended);

        read.Result!.Output.ShouldNotBe(1);
    }

    static Condition Elections(long count) => new($"{count} elections", of => of.Counters.Elections >= count);

    static SimulatedCluster Started(ulong seed, int nodes = 3, bool hasLeases = false, int spares = 0)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = nodes, Spares = spares, Clients = 2, StateMachine = () => new RegisterMachine(),
            Settings = settings => settings.WithLeaseReads(hasLeases),
        });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Set(1));
        cluster.RunFor(3 * Heartbeat);
        return cluster;
    }
}
