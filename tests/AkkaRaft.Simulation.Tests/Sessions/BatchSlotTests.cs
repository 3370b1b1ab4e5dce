using AkkaRaft.Simulation.Tests.Cluster;
using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Sessions;

/// <summary>Calls travel, are logged and are applied in batches, and each has an outcome of its own.</summary>
public sealed class BatchSlotTests
{
    const int Calls = 40;

    [Theory, InlineData(true), InlineData(false)]
    public void A_refusal_in_the_middle_of_a_batch_stops_no_other_command(bool isTransactional)
    {
        using var cluster = Serving(isTransactional);
        var number = 0;
        var writes = new OpenLoad(cluster, raft => raft.Propose(++number % 10 == 5 ? new Denied() : new Increase(1)));

        writes.Begin(Calls);
        writes.Drain();

        writes.OtherErrors.ShouldAllBe(error => error is RequestRefusedException);
        (writes.Answered, writes.OtherErrors.Count(), Total(cluster)).ShouldBe((Calls - 4, 4, Calls - 4));
        cluster.Counters.PackedBatches.ShouldBePositive();
    }

    [Fact]
    public void A_command_without_room_does_not_keep_out_a_smaller_one_behind_it()
    {
        using var cluster = Serving(isTransactional: true,
            settings => settings.WithMaxCommandSize(4096).WithMaxPendingProposalBytes(8192));
        var number = 0;
        var writes = new OpenLoad(cluster,
            raft => raft.Propose(++number <= 5 ? new Note(new string('x', 3000)) : new Increase(1)));

        writes.Begin(6);
        writes.Drain();

        writes.Answered.ShouldBeInRange(2, 5);
        Total(cluster).ShouldBe(1);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Each_command_is_applied_once_although_replies_are_lost_and_runs_are_cut(bool isTransactional)
    {
        using var cluster = Serving(isTransactional, settings => settings.WithAppendMaxEntries(7));
        cluster.NetworkFaults = new NetworkFaults { Loss = 0.2 };
        var writes = new OpenLoad(cluster, raft => raft.Propose(new Increase(1), 600.Seconds()));

        for (var round = 0; round < 10; round++)
        {
            writes.Begin(Calls);
            cluster.RunFor(200.Milliseconds());
        }

        writes.Drain();

        (writes.Answered, Total(cluster)).ShouldBe((10 * Calls, 10 * Calls));
        cluster.Counters.RunsCut.ShouldBePositive();
    }

    static long Total(SimulatedCluster cluster) => (long)cluster.SendUntilDone(new Read()).Result!.Output!;

    static SimulatedCluster Serving(bool isTransactional, Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Till(isTransactional),
            Settings = settings ?? (same => same),
        });
        var book = cluster.World.History.View.Clients;
        book.IsOfApplication = command => book.SentOf(command).Begun == 0;
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Note(""));
        return cluster;
    }

    public sealed record Denied;

    public sealed record Note(string Text);

    sealed class Till : TableStateMachine
    {
        public Till(bool isTransactional)
        {
            if (isTransactional) Variation.Switch(this, since: 1);
            var total = Cell("total", 0L);
            Command<Increase, long>(more => total.Value += more.Amount);
            Command<Denied>(_ => throw new RequestRefusedException("The till is closed."));
            Command<Note>(_ => { });
            Query<Read, long>(_ => total.Value);
        }
    }
}
