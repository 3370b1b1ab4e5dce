using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Planning;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Transactional machines in a simulated cluster. The invariants make most of the assertions.</summary>
public sealed class TransactionalClusterTests
{
    static readonly SequentialModel Counter = new CounterModel(input => input is Increase more
        ? new CounterInput.Add(more.Amount) : new CounterInput.Get());

    [Fact]
    public void A_machine_that_reads_the_real_clock_passes_all_checks() => Simulate.Seeds(2, cluster => cluster
        .Nodes(3).StateMachine(() => new Tally()).For(3.Seconds()).LocalReads()
        .Clients(3, random => random.Pick(new Increase(1), new Read(),
            new Increase(2).WithIdempotencyKey($"{random.Between(1, 9)}")))
        .Check(history => Linearizability.Of(history, Counter)));

    [Fact]
    public void A_handler_that_changes_a_field_of_the_fingerprint_is_reported()
    {
        using var cluster = Serving(machine => ((Tally)machine).Runs);

        var failed = Should.Throw<SimulationFailedException>(() => cluster.SendUntilDone(new Increase(1)));

        failed.Problem.ShouldBe("Evaluation Changes Nothing");
        failed.Message.ShouldContain("Keep that state in a table or a cell");
    }

    [Fact]
    public void A_replica_that_has_lost_an_acknowledged_row_is_reported()
    {
        using var cluster = Serving();
        cluster.SendUntilDone(new Increase(1));
        cluster.RunUntil(Converged);
        cluster.AllNodes[cluster.Leader!.Value % 3].Machine!.Definition.Tables!.All
            .Single(table => table.Name == "receipts").Rows = new AkkaRaft.StateMachine.TableRows();

        cluster.Propose(new Increase(1));

        Should.Throw<SimulationFailedException>(() => cluster.RunFor(1.Seconds())).Problem.ShouldBe("Results Are Kept");
    }

    [Fact]
    public void An_injected_failure_rolls_back_one_command()
    {
        using var cluster = Serving();
        cluster.FailNextHandler(cluster.Leader!.Value);

        cluster.SendUntilDone(new Increase(1)).Result!.Outcome.ShouldBe(OperationOutcome.NotDone);
        cluster.SendUntilDone(new Increase(2)).Result!.Output.ShouldBe(2L);
        cluster.RunUntil(Converged);
    }

    [Fact]
    public void A_batch_is_evaluated_again_if_the_log_has_grown_meanwhile()
    {
        using var cluster = Serving();
        cluster.SendUntilDone(new Increase(1));
        var leader = cluster.AllNodes[cluster.Leader!.Value - 1];
        var runs = ((Tally)leader.Machine!).Runs;

        cluster.StallLeaderStateMachine(200.Milliseconds());
        var write = cluster.Propose(new Increase(2));
        cluster.RunFor(100.Milliseconds());
        leader.View.State!.Leadership!.Evaluating.ShouldNotBeNull();
        cluster.SwitchRole((leader.Number % 3) + 1);
        cluster.RunUntil(write.Ended);
        cluster.RunUntil(Converged);

        write.Result!.Output.ShouldBe(3L);
        ((Tally)leader.Machine).Runs.ShouldBe(runs + 2);
    }

    [Fact]
    public void A_retry_that_follows_its_uncommitted_command_is_skipped()
    {
        using var cluster = Serving();
        cluster.SendUntilDone(new Increase(1));
        var (client, leader) = (cluster.World.ClientAt(1), cluster.AllNodes[cluster.Leader!.Value - 1]);
        cluster.StallLeaderLinks(400.Milliseconds());
        var second = cluster.Propose(new Increase(1));
        cluster.RunFor(50.Milliseconds());

        // After a lost connection the retry has a new request id, so the leader admits it beside the first copy.
        client.Run(_ => client.Host.System!.EventStream.Publish(
            new Akka.Remote.DisassociatedEvent(client.Host.Address, leader.Address, inbound: false)));
        cluster.RunUntil(second.Ended);
        cluster.RunUntil(Converged);

        second.Result!.Output.ShouldBe(2L);
        cluster.Counters.SkippedTransactions.ShouldBePositive();
    }

    [Fact]
    public void Clients_that_repeat_a_key_at_once_share_one_command()
    {
        using var cluster = Serving();
        var command = new Increase(5).WithIdempotencyKey("order 1", scope: "ann");

        SimulatedOperation[] both = [cluster.Propose(command, client: 1), cluster.Propose(command, client: 2)];
        cluster.RunUntil(OperationsEnded);

        both.Select(each => each.Result!.Output).ShouldBe([5L, 5L]);
        cluster.SendUntilDone(new Read()).Result!.Output.ShouldBe(5L);
        cluster.Check(history => Linearizability.Of(history, Counter));
        CodeText.Of(command).ShouldBe("""new Increase(5).WithIdempotencyKey("order 1", "ann")""");
    }

    [Fact]
    public void Users_who_choose_one_key_have_a_command_each_through_a_failover()
    {
        using var cluster = Serving();
        object[] commands = [OfUser("ann"), OfUser("bob"), OfUser(null)];

        var first = Array.ConvertAll(commands, command => cluster.SendUntilDone(command).Result!.Output);
        cluster.CrashLeader();
        var retried = Array.ConvertAll(commands, command => cluster.SendUntilDone(command).Result!.Output);

        first.ShouldBe([5L, 10L, 15L]);
        retried.ShouldBe(first);
        cluster.Check(history => Linearizability.Of(history, Counter));
        CodeText.Of(commands[0]).ShouldBe("""new Increase(5).WithIdempotencyKey(new RequestKey("1", "ann"))""");

        static object OfUser(string? user) => new Increase(5).WithIdempotencyKey(new RequestKey("1", user));
    }

    [Theory, InlineData(5L, true), InlineData(0L, false), InlineData(10L, false)]
    public void The_repeats_of_a_key_take_effect_once_in_a_history(long read, bool isLinearizable)
    {
        var command = new Increase(5).WithIdempotencyKey("order 1");
        History history = new([Done(1, command, 5L), Done(2, new Read(), read), Done(3, command, 5L)]);

        Linearizability.Of(history, Counter).IsPassed.ShouldBe(isLinearizable);

        static Operation Done(int number, object input, long output) => new(number, number, input, input is Read,
            (2 * number).Seconds(), ((2 * number) + 1).Seconds(), OperationOutcome.Done, output, new LogIndex(4));
    }

    static SimulatedCluster Serving(Func<RaftStateMachine, object?>? fingerprint = null)
    {
        var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new Tally(), Clients = 2, Fingerprint = fingerprint });
        cluster.Start();
        cluster.RunUntil(Converged);
        return cluster;
    }

    sealed class Tally : TransactionalStateMachine
    {
        public Tally()
        {
            var (sum, receipts) = (Cell<long>("sum"), Table<Guid, long>("receipts"));
            Command((Increase increase) =>
            {
                Runs++;
                receipts[Guid.NewGuid()] = DateTime.UtcNow.Ticks;
                return sum.Value += increase.Amount;
            });
            Query((Read _) => sum.Value);
        }

        public int Runs { get; private set; }
    }
}
