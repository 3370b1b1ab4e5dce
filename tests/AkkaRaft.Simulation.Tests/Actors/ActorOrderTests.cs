using AkkaRaft.Simulation.Tests.Indexes;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Actors;

/// <summary>The order of a group's actor in scripted faults. The invariant Actors Keep Order runs in each.</summary>
/// <remarks>Those of the category Hunt reach what random seeds seldom do, so mutants are tested with them.</remarks>
public sealed class ActorOrderTests
{
    public sealed record Append(int Number, string Padding = "") : IRaftCommand<int>;

    public sealed record Appended : IRaftQuery<string>;

    [Theory, InlineData(true), InlineData(false), Trait("Category", "Hunt")]
    public void Commands_behind_a_lost_one_wait_for_it(bool isTransactional)
    {
        using var cluster = Started(isTransactional);
        CutRequests(cluster, true);
        cluster.Tell(new Append(1));
        cluster.RunFor(10.Milliseconds());
        CutRequests(cluster, false);

        cluster.Tell(new Append(2));
        cluster.Tell(new Append(3));

        Numbers(cluster).ShouldBe("0 1 2 3");
        cluster.Counters.SkippedTransactions.ShouldBe(isTransactional ? 2 : 0);
    }

    [Theory, InlineData(Formats.Oldest, false), InlineData(Formats.Newest, true)]
    public void A_deterministic_group_has_many_in_flight_if_its_format_has_the_order(int format, bool hasMany)
    {
        using var cluster = Started(false, settings => settings.With($"max-format = {format}"));
        var leader = cluster.AllNodes.Select(node => node.View.State!).Single(state => state.Leadership is not null);
        var before = leader.Log.Last.Index;

        for (var number = 1; number <= 20; number++) cluster.Tell(new Append(number));
        cluster.RunUntil(new Condition("the first is committed", _ => leader.CommitIndex > before));

        (leader.Log.Last.Index - before > 1).ShouldBe(hasMany);
        Numbers(cluster).ShouldBe(string.Join(' ', Enumerable.Range(0, 21)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Commands_keep_their_order_across_a_failover(bool isTransactional)
    {
        using var cluster = Started(isTransactional);
        for (var number = 1; number <= 30; number++)
        {
            cluster.Tell(new Append(number));
            cluster.RunFor(300.Microseconds());
            if (number == 15) cluster.CrashLeader();
        }

        Numbers(cluster).ShouldBe(string.Join(' ', Enumerable.Range(0, 31)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_burst_that_takes_longer_than_the_timeout_is_applied_in_full(bool isTransactional)
    {
        using var cluster = Started(isTransactional);
        cluster.SlowHandlers(200.Milliseconds(), TimeSpan.Zero, 60.Seconds());

        for (var number = 1; number <= 60; number++) cluster.Tell(new Append(number));

        Numbers(cluster).ShouldBe(string.Join(' ', Enumerable.Range(0, 61)));
    }

    [Fact]
    public void A_long_burst_survives_a_failover_after_its_first_timeout()
    {
        using var cluster = Started(true);
        cluster.SlowHandlers(200.Milliseconds(), TimeSpan.Zero, 60.Seconds());
        for (var number = 1; number <= 40; number++) cluster.Tell(new Append(number));

        cluster.RunFor(4900.Milliseconds());
        cluster.CrashLeader();

        Numbers(cluster).ShouldBe(string.Join(' ', Enumerable.Range(0, 41)));
    }

    [Fact]
    public void A_burst_beyond_the_limits_of_the_leader_and_the_session_is_applied_in_full()
    {
        using var cluster = Started(true, settings => settings.WithMaxPendingProposals(3).WithMaxSessionResults(8)
            .WithMaxCommandSize(2048).WithMaxPayloadSize(64 * 1024));

        for (var number = 1; number <= 30; number++)
            cluster.Tell(new Append(number, new string('x', number % 7 == 0 ? 20_000 : 0)));

        Numbers(cluster).ShouldBe(string.Join(' ', Enumerable.Range(0, 31)));
    }

    [Fact, Trait("Category", "Hunt")]
    public void A_command_that_has_timed_out_does_not_run_after_its_successor_in_a_later_session()
    {
        using var cluster = Started(true, settings => settings.WithSessionTimeout(30.Seconds()));
        var network = cluster.World.Network;
        cluster.RunFor(9.Seconds());
        // Its message arrives after the client has begun to doubt its session, but before the session expires.
        cluster.NetworkFaults = new NetworkFaults
            { DelayMin = 15.Seconds(), DelayMax = 15.Seconds(), Ordered = false };
        var late = cluster.Tell(new Append(1));
        var sent = cluster.Counters.MessagesSent;
        cluster.RunUntil(new Condition("it is sent", _ => cluster.Counters.MessagesSent > sent));
        cluster.NetworkFaults = new NetworkFaults { Ordered = false };
        CutRequests(cluster, true);
        cluster.RunFor(12.Seconds());
        late.Result!.Outcome.ShouldBe(OperationOutcome.Unknown);
        network.HealAll();

        cluster.Tell(new Append(2));
        cluster.RunFor(5.Seconds());

        Numbers(cluster).ShouldBe("0 2");
    }

    [Fact]
    public void A_command_after_an_unknown_outcome_and_a_long_outage_gets_a_new_session()
    {
        using var cluster = Started(true, settings => settings.WithSessionTimeout(10.Seconds()));
        CutRequests(cluster, true);
        var lost = cluster.Tell(new Append(1));
        cluster.RunFor(30.Seconds());
        lost.Result!.Outcome.ShouldBe(OperationOutcome.Unknown);
        cluster.Heal();

        cluster.Tell(new Append(2));

        Numbers(cluster).ShouldBe("0 2");
    }

    [Fact, Trait("Category", "Hunt")]
    public void A_command_that_needs_an_unfinished_index_fails_instead_of_running_late()
    {
        using var people = new PeopleCluster(null, People.WithMail, rows: 400);
        people.DeployUntilBuilding();

        var indexed = people.Cluster.Tell(new Change(people.Script(all => all.Add(1000, "new"))));
        var next = people.Cluster.Tell(new Change(people.Script(all => ++all.Counter.Value)));

        people.End(indexed).Outcome.ShouldBe(OperationOutcome.NotDone);
        indexed.Result!.Error!.ShouldContain("mail");
        people.End(next).Output.ShouldBe("1");
    }

    [Fact]
    public void A_query_that_needs_an_unfinished_index_fails_instead_of_holding_up_commands()
    {
        using var people = new PeopleCluster(null, People.WithMail, rows: 400);
        people.DeployUntilBuilding();

        var query = people.Cluster.Tell(new Ask(people.Script(all => all.ByMail.ContainsKey("m1"))));

        people.End(query).Outcome.ShouldBe(OperationOutcome.NotDone);
        query.Result!.Error!.ShouldContain("mail");
    }

    [Fact]
    public void The_first_command_of_a_new_group_may_use_an_index()
    {
        List<Func<People, object?>> scripts = [all => all.Add(1, "ann")];
        using var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new People(scripts, People.WithMail) });
        cluster.Start();

        var first = cluster.Tell(new Change(0));
        cluster.RunUntil(first.Ended);

        first.Result!.Error.ShouldBeNull();
    }

    [Fact]
    public void A_query_sees_the_commands_before_it_and_none_behind_it()
    {
        using var cluster = Started(true);

        var queries = Enumerable.Range(1, 3).Select(number =>
        {
            cluster.Tell(new Append(number));
            return cluster.Tell(new Appended());
        }).ToList();
        cluster.RunUntil(OperationsEnded);

        queries.Select(query => query.Result!.Output).ShouldBe(["0 1", "0 1 2", "0 1 2 3"]);
    }

    [Fact]
    public void A_stopped_actor_answers_each_message_with_what_is_known_of_it()
    {
        using var cluster = Started(true);
        CutRequests(cluster, true);
        SimulatedOperation[] told =
            [cluster.Tell(new Append(1)), cluster.Tell(new Appended()), cluster.Tell(new Append(2))];
        cluster.RunFor(10.Milliseconds());

        cluster.RestartClient(1);
        cluster.RunUntil(OperationsEnded);

        told.Select(message => message.Result!.Outcome)
            .ShouldBe([OperationOutcome.Unknown, OperationOutcome.NotDone, OperationOutcome.NotDone]);
    }

    static SimulatedCluster Started(bool isTransactional, Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => isTransactional ? new TransactionalNumbers() : new DeterministicNumbers(),
            Settings = settings ?? (all => all),
        });
        cluster.Start();
        cluster.RunUntil(Upgraded);
        cluster.RunUntil(cluster.Tell(new Append(0)).Ended);
        return cluster;
    }

    static void CutRequests(SimulatedCluster cluster, bool isCut)
    {
        foreach (var node in cluster.AllNodes)
            cluster.World.Network.SetCut(cluster.World.ClientHosts[0].Name, node.Host!.Name, isCut);
    }

    static object? Numbers(SimulatedCluster cluster)
    {
        var query = cluster.Tell(new Appended());
        cluster.RunUntil(query.Ended);
        return query.Result!.Output ?? query.Result.Error;
    }

    sealed class TransactionalNumbers : TransactionalStateMachine
    {
        public TransactionalNumbers()
        {
            var numbers = Cell("numbers", "");
            Command((Append append) => (numbers.Value = $"{numbers.Value} {append.Number}").Length);
            Query((Appended _) => numbers.Value.Trim());
        }
    }

    sealed class DeterministicNumbers : TableStateMachine
    {
        public DeterministicNumbers()
        {
            var numbers = Cell("numbers", "");
            Command((Append append) => (numbers.Value = $"{numbers.Value} {append.Number}").Length);
            Query((Appended _) => numbers.Value.Trim());
        }
    }
}
