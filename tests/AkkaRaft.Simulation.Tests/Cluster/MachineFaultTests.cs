using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>A state machine that throws, hangs or lags on one replica.</summary>
public sealed class MachineFaultTests
{
    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void A_follower_on_which_a_command_throws_replays_it_before_it_reads_or_takes_a_snapshot(
        RaftTableStore store)
    {
        using var cluster = Serving(settings => settings.WithTableStore(store).WithSnapshotEntries(2));
        var follower = FollowerOf(cluster);

        cluster.FailNextHandler(follower);
        cluster.SendUntilDone(new Put("ann", 100));
        var read = cluster.Query(new Get("ann"), read: new SimulatedRead(ReadConsistency.Linearizable, follower));
        for (var i = 0; i < 5; i++) cluster.SendUntilDone(new Put("bob", i));
        cluster.RunUntil(read.Ended);

        read.Result!.Output.ShouldBe(100);
        cluster.Counters.InjectedHandlerFailures.ShouldBe(1);
        cluster.Crash(follower);
        cluster.Restart(follower);
        cluster.RunUntil(Converged);
    }

    [Fact]
    public void A_failure_on_the_leader_alone_does_not_fail_the_command()
    {
        using var cluster = Serving();
        var leader = cluster.Leader!.Value;

        cluster.FailNextHandler(leader);
        var write = cluster.Propose(new Put("ann", 100));
        cluster.RunUntil(write.Ended);
        cluster.RunUntil(Converged);

        write.Result!.Outcome.ShouldBe(OperationOutcome.Done);
        cluster.Leader.ShouldNotBe(leader);
    }

    [Fact]
    public void A_command_that_writes_nothing_may_fail_on_the_leader_alone_and_costs_no_replay()
    {
        using var cluster = Serving();

        cluster.FailNextHandler(cluster.Leader!.Value);
        var refused = cluster.Propose(new Withdraw("ann", 100));
        cluster.RunUntil(refused.Ended);
        cluster.RunUntil(Converged);

        refused.Result!.Outcome.ShouldBe(OperationOutcome.NotDone);
        cluster.AllNodes.ShouldAllBe(node => node.View.Machines == 1);
    }

    [Fact]
    public void A_leader_waits_for_the_replay_of_its_only_witness()
    {
        using var cluster = Serving(nodes: 2);
        cluster.FailNextHandler(FollowerOf(cluster));
        cluster.SendUntilDone(new Put("ann", 2));

        cluster.FailNextHandler(cluster.Leader!.Value);
        var write = cluster.Propose(new Put("ann", 3), timeout: 30.Seconds());
        cluster.RunUntil(write.Ended);

        write.Result!.Outcome.ShouldBe(OperationOutcome.Done);
        cluster.Counters.InjectedHandlerFailures.ShouldBe(2);
    }

    [Fact]
    public void An_only_voter_does_not_lose_a_write_that_throws_at_replay()
    {
        using var cluster = Serving(nodes: 1);

        cluster.Crash(1);
        cluster.FailNextHandler(1);
        cluster.Restart(1);

        cluster.SendUntilDone(new Get("ann")).Result!.Output.ShouldBe(1);
        cluster.Counters.InjectedHandlerFailures.ShouldBe(1);
    }

    /// <summary>In the first replay <see cref="Halve"/> throws only because the value before it is missing.</summary>
    [Fact]
    public void A_failure_that_followed_from_a_transient_one_is_not_confirmed_by_the_next_replay()
    {
        using var cluster = new SimulatedCluster(1, new() { Nodes = 1, StateMachine = () => new Ledger() });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Put("ann", 10));
        cluster.SendUntilDone(new Halve("ann"));

        cluster.Crash(1);
        cluster.FailNextHandler(1);
        cluster.Restart(1);
        cluster.RunUntil(new Condition("the first failure", _ => cluster.Counters.InjectedHandlerFailures == 1));
        cluster.FailNextHandler(1);

        cluster.SendUntilDone(new Get("ann")).Result!.Output.ShouldBe(5);
        cluster.Counters.InjectedHandlerFailures.ShouldBe(2);
    }

    [Fact]
    public void A_failure_that_its_leader_did_not_record_makes_no_replica_replay()
    {
        using var cluster = Serving();
        cluster.HangStateMachine(cluster.Leader!.Value);
        cluster.Propose(new Halve("ann"));
        cluster.RunFor(50.Milliseconds());

        cluster.CrashLeader();

        cluster.SendUntilDone(new Get("ann")).Result!.Output.ShouldBe(1);
        cluster.RunFor(5.Seconds());
        cluster.AllNodes.ShouldAllBe(node => node.View.Machines == 1);
    }

    [Theory, InlineData(true), InlineData(false), Slow]
    public void A_leader_whose_machine_hangs_transfers_leadership_and_is_not_elected_again(bool inQuery)
    {
        using var cluster = Serving(nodes: 5);
        var hung = cluster.Leader!.Value;
        cluster.RunFor(20.Seconds());   // until the group is quiescent

        cluster.HangStateMachine(hung);
        cluster.SendUntilDone(inQuery ? new Get("ann") : new Put("ann", 2));

        for (var round = 0; round < 10; round++)
        {
            var leader = cluster.Leader!.Value;
            leader.ShouldNotBe(hung);
            cluster.Crash(leader);
            cluster.RunUntil(LeaderElected);
            cluster.Restart(leader);
            cluster.RunFor(1.Seconds());
        }
    }

    [Fact]
    public void A_command_that_is_slow_on_every_replica_causes_no_election()
    {
        using var cluster = Serving();
        var elections = cluster.Counters.Elections;

        for (var node = 1; node <= 3; node++) cluster.StallStateMachine(node, 40.Seconds());
        cluster.SendUntilDone(new Put("ann", 2));

        cluster.Counters.Elections.ShouldBe(elections);
    }

    [Fact]
    public void A_slow_query_that_recurs_costs_each_node_its_leadership_at_most_once()
    {
        using var cluster = Serving();
        var elections = cluster.Counters.Elections;

        for (var round = 0; round < 8; round++)
        {
            cluster.StallLeaderStateMachine(15.Seconds());
            cluster.Query(new Get("ann"));
            cluster.RunFor(20.Seconds());
        }

        (cluster.Counters.Elections - elections).ShouldBeInRange(1, 3);
    }

    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void A_follower_with_a_busy_machine_takes_a_bounded_log_and_catches_up(RaftTableStore store)
    {
        using var cluster = Serving(settings => settings.WithTableStore(store).WithMaxPendingProposalBytes(100_000));
        var follower = FollowerOf(cluster);

        cluster.StallStateMachine(follower, 20.Seconds());
        for (var i = 0; i < 100; i++) cluster.SendUntilDone(new PutLarge("ann", i, new string('x', 10_000)));
        cluster.RunFor(10.Seconds());

        var status = cluster.StatusOf(follower)!;
        (status.LastEntry.Index - status.AppliedIndex).ShouldBeInRange(15, 30);
        cluster.RunUntil(Converged);
    }

    [Fact]
    public void A_member_that_cannot_be_compared_is_reported_once_no_deployment_explains_it()
    {
        var made = 0;
        using var cluster = Serving(machine: () => ++made == 3 ? new LargerLedger() : new Ledger());

        cluster.RunFor(TimeSpan.FromMinutes(14));
        Trouble().ShouldBeNull();
        cluster.RunFor(TimeSpan.FromMinutes(2));
        Trouble()!.ShouldContain("not comparable");

        string? Trouble()
        {
            var leader = cluster.AllNodes[cluster.Leader!.Value - 1];
            Task<RaftStatus>? status = null;
            cluster.World.Kernel.RunAs(leader.Host!, () => status = leader.Group!.GetStatus());
            cluster.RunFor(1.Seconds());
            status!.IsCompletedSuccessfully.ShouldBeTrue();
            return status.Result.Machine.Trouble;
        }
    }

    static int FollowerOf(SimulatedCluster cluster) => (cluster.Leader!.Value % cluster.Nodes) + 1;

    static SimulatedCluster Serving(Func<RaftSettings, RaftSettings>? change = null, int nodes = 3,
        Func<RaftStateMachine>? machine = null)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
            { Nodes = nodes, StateMachine = machine ?? (() => new Ledger()), Settings = change ?? (same => same) });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Put("ann", 1));
        cluster.RunUntil(Converged);
        return cluster;
    }

    sealed class LargerLedger : Ledger
    {
        public LargerLedger() => Table<int, int>("more");
    }
}
