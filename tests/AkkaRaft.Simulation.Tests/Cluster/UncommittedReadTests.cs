using Akka.Actor;
using AkkaRaft.StateMachine;
using static AkkaRaft.TestKit.Conditions;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>
/// Each kind of reader meets a leader's kept writes, under the invariant that nothing uncommitted is read. These are
/// hunts too, because a random run has no reader such as <c>OnMessage</c> or the tool.
/// </summary>
[Trait("Category", "Hunt")]
public sealed class UncommittedReadTests
{
    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void Readers_see_the_committed_rows_at_once_while_a_write_cannot_commit(RaftTableStore store)
    {
        using var cluster = Serving(all => all.WithTableStore(store));
        var leader = cluster.AllNodes[cluster.Leader!.Value - 1];
        foreach (var node in cluster.AllNodes) cluster.StallDisk(node.Number, 500.Milliseconds());
        var write = cluster.Propose(new Stock(2));
        cluster.RunFor(20.Milliseconds());
        var local = new SimulatedRead(ReadConsistency.Local, leader.Number);

        SimulatedOperation[] reads =
        [
            cluster.Query(new Total(), client: 2, read: local),
            cluster.Query(new Total(), client: 3, read: new SimulatedRead(ReadConsistency.Lease)),
            cluster.Query(new LongTotal(), client: 4, read: local),
        ];
        var tool = new Inspection(new Proto.Inspection { Tables = true }, [], default, default);
        cluster.World.Kernel.RunAs(leader.Host!, () =>
        {
            leader.MachineActor!.Tell("look");
            leader.MachineActor!.Tell(new RunQueries([new RunQuery(1, tool)]), ActorRefs.Nobody);
        });
        cluster.RunFor(200.Milliseconds());

        leader.Machine!.Definition.Tables!.Kept.Transactions.Count.ShouldBe(1);
        write.Result.ShouldBeNull();
        reads.Select(read => read.Result!.Output).ShouldBe([1, 1, 1]);
        (((Shelf)leader.Machine).Seen, leader.Machine.Replicated.View.Feeds["stocked"].Rows.Count).ShouldBe((1, 1));
        cluster.RunUntil(write.Ended);
    }

    [Theory, Slow, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void Snapshots_and_state_checks_are_taken_while_the_leader_always_has_kept_writes(RaftTableStore store)
    {
        using var cluster = Serving(all => all.WithTableStore(store).WithSnapshotBytes(4000)
            .WithStateCheckInterval(100.Milliseconds()));
        var before = (cluster.Counters.SnapshotsTaken, cluster.Counters.StateChecks);

        for (var amount = 2; amount < 300; amount++)
        {
            cluster.Propose(new Stock(amount), client: 1 + (amount % 4));
            cluster.RunFor(1.Milliseconds());
        }

        cluster.Counters.SnapshotsTaken.ShouldBeGreaterThan(before.SnapshotsTaken + 3);
        cluster.Counters.StateChecks.ShouldBeGreaterThan(before.StateChecks);
        cluster.RunUntil(OperationsEnded);
        cluster.CrashLeader();
        cluster.EndFaults();
        cluster.RunUntil(Converged);
    }

    static SimulatedCluster Serving(Func<RaftSettings, RaftSettings> settings)
    {
        var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new Shelf(), Clients = 4, Settings = settings });
        cluster.Start();
        cluster.RunUntil(Converged);
        cluster.SendUntilDone(new Stock(1));
        cluster.RunUntil(Converged);
        return cluster;
    }

    public sealed record Stock(int Amount);

    public sealed record Total;

    public sealed record LongTotal;

    sealed class Shelf : TransactionalStateMachine
    {
        readonly Table<int, int> _amounts;

        public Shelf()
        {
            _amounts = Table<int, int>("amounts");
            var stocked = ChangeFeed<int>("stocked");
            Command((Stock stock) =>
            {
                _amounts.Remove((stock.Amount - 1) % 7);
                _amounts[stock.Amount % 7] = stock.Amount;
                stocked.Publish(stock.Amount);
            });
            Query((Total _) => _amounts.Values.Sum());
            LongQuery((LongTotal _) => _amounts.Values.Sum());
        }

        public int Seen { get; private set; }

        protected override void OnMessage(object message) => Seen = _amounts.Values.Sum();
    }
}
