using AkkaRaft.Simulator.Watching;

namespace AkkaRaft.Simulation.Tests.Watching;

/// <summary>Projections of scripted journals: what stops them, and what an operator does then.</summary>
public sealed class ProjectionTests : IDisposable
{
    readonly SimulatedEvents _east = new("sums", "east");
    readonly SimulatedEvents _west = new("sums", "west");
    readonly List<SimulatedEvents> _journals;
    readonly HashSet<int> _lacking = [];
    WatchedGroup? _group;
    int _refused;

    public ProjectionTests() => _journals = [_east];

    ClusterOptions Options => new()
    {
        StateMachine = () => new Tally(value => value == _refused),
        Settings = settings => settings.WithOutboxMaxMessages(2),
    };

    WatchedGroup Group => _group ??= new WatchedGroup(Options, cluster => cluster.World.ProjectionsOf = node =>
        _lacking.Contains(node.Number) ? [] : [.. _journals.Select(journal => journal.SourceIn(node))]);

    SimulatedCluster Cluster => Group.Cluster;

    string Applied => (string)Cluster.SendUntilDone(new Glance("all")).Result!.Output!;

    IEnumerable<string> Holds => Group.Status().Holds.Where(hold => hold.Kind == RaftHoldKind.Projections)
        .Select(hold => $"{hold}");

    public void Dispose() => _group?.Dispose();

    [Fact]
    public void A_failover_between_the_envelopes_of_one_event_repeats_none_and_skips_none()
    {
        _refused = 3;
        Add((1, 1), (5, 2), (5, 3), (5, 4), (6, 5));
        Applied.ShouldBe("1 2");

        _refused = 0;
        Group.Lead(2);
        Group.Settle();

        Applied.ShouldBe("1 2 3 4 5");
    }

    [Fact]
    public void A_handled_event_that_the_journal_has_deleted_takes_no_other_with_it()
    {
        Add((1, 1), (5, 2), (5, 3));
        _east.Delete(5);
        Group.Lead(2);

        Add((6, 4), (7, 5));

        Applied.ShouldBe("1 2 3 4 5");
    }

    [Fact]
    public void A_refusal_stops_it_at_that_event_until_an_operator_skips_it()
    {
        _refused = 2;
        Add((1, 1), (5, 2), (6, 3));
        Applied.ShouldBe("1");
        Holds.ShouldHaveSingleItem().ShouldBe("projections: the projection \"sums\" of the journal \"east\". It is "
            + "stopped, and retries. The command of the event at offset 5 has failed: RequestRefusedException: No 2. "
            + "Fix the cause, or skip that event with akkaraft projection set sums --journal east 5.");

        Set("east", 5).ShouldBeTrue();

        Applied.ShouldBe("1 3");
        Holds.ShouldBeEmpty();
        Set("north", 5).ShouldBeFalse();
    }

    [Fact]
    public void An_earlier_offset_repeats_the_events_after_it()
    {
        Add((1, 1), (2, 2), (3, 3));

        Set("east", 1).ShouldBeTrue();

        Applied.ShouldBe("1 2 3 2 3");
    }

    [Fact]
    public void A_retried_order_does_not_move_it_back_again()
    {
        Add((1, 1), (2, 2));
        var (host, settings) = (Group.Leader.Host!, Cluster.World.Settings);
        var order = new ActionsRequest(settings.ClusterId, settings.GroupId, 1, OfOutbox: false)
            { Offset = new ProjectionOffset("sums", "east", 1, Id: 7) };

        for (var copies = 0; copies < 2; copies++)
        {
            host.Kernel.RunAs(host, () => Transport.NodePath
                .Resolve((ExtendedActorSystem)host.System!, Group.Leader.Member.Address, settings.GroupId)
                .Tell(order, ActorRefs.Nobody));
            Group.Settle();
        }

        Applied.ShouldBe("1 2 2");
    }

    [Fact]
    public void An_event_without_a_valid_command_stops_it_after_those_before()
    {
        _east.Add(5, new Book("east", 1));
        _east.Add(6, new Glance("all"));

        Add((7, 2));

        Applied.ShouldBe("1");
        Holds.ShouldHaveSingleItem().ShouldMatch("offset 6 has no valid command: .* is not a command of the state");
    }

    [Fact]
    public void A_source_that_recovers_leaves_the_holds_even_without_a_new_event()
    {
        Add((1, 1));
        _east.Fails = () => true;
        Group.Lead(2);
        Group.Settle();
        Holds.ShouldHaveSingleItem().ShouldContain("Its source has failed: IOException: The journal is unreachable.");

        _east.Fails = () => false;
        Cluster.RunFor(45.Seconds());

        Holds.ShouldBeEmpty();
    }

    [Fact]
    public void A_source_that_fails_slowly_is_listed_too()
    {
        (_east.Fails, _east.FailsAfter) = (() => true, 40.Seconds());
        _east.Add(1, new Book("east", 1));

        Cluster.RunFor(175.Seconds());

        Holds.ShouldHaveSingleItem().ShouldContain("The journal is unreachable.");
    }

    [Fact]
    public void Events_without_a_command_share_few_entries()
    {
        var before = Cluster.World.Committed;

        for (var offset = 1; offset <= 2000; offset++) _east.Add(offset, command: null);
        Group.Settle();

        Group.Status().Projections.ShouldHaveSingleItem().Offset.ShouldBe(2000);
        (Cluster.World.Committed - before).ShouldBeLessThan(5);
    }

    [Fact]
    public void A_full_outbox_pauses_it()
    {
        List<StateMachine.OutboxAttempt> attempts = [];
        Cluster.Actions.Script = (_, attempt) => attempts.Add(attempt);
        Add((1, -1), (2, -2));
        Add((3, -3), (4, 4));
        Applied.ShouldBe("-1 -2");
        Holds.ShouldBeEmpty();

        foreach (var attempt in attempts.ToList())
        {
            Cluster.Actions.OnReceived(attempt.Context.IdempotencyKey);
            Cluster.World.Kernel.RunAs(Group.Leader.Host!, () => attempt.End(null, null));
        }

        Group.Settle();
        Applied.ShouldBe("-1 -2 -3 4");
    }

    [Fact]
    public void After_a_recovery_it_is_held_until_it_is_released()
    {
        Add((1, 1));
        Cluster.RecoverFrom(1);
        Cluster.MendRecoveries();
        Add((2, 2));
        Applied.ShouldBe("1");
        Holds.ShouldHaveSingleItem().ShouldContain("holds release projections");

        Cluster.World.Clients[0].Run(client => client.Release(RaftHoldKind.Projections));
        Group.Settle();

        Applied.ShouldBe("1 2");
        Holds.ShouldBeEmpty();
    }

    [Fact]
    public void A_journal_that_appears_later_waits_for_its_offset()
    {
        Group.Settle();
        _journals.Add(_west);
        _west.Add(1, new Book("west", 1));
        _west.Add(2, new Book("west", 2));
        RestartAndLead(2);
        Applied.ShouldBe("");
        Holds.ShouldHaveSingleItem().ShouldContain("projection set sums --journal west OFFSET");

        Set("west", 1).ShouldBeTrue();

        Applied.ShouldBe("2");
    }

    [Fact]
    public void Under_a_leader_that_lacks_it_it_waits_and_the_status_says_so()
    {
        Add((1, 1));
        _lacking.Add(2);
        RestartAndLead(2);

        Add((2, 2));

        Applied.ShouldBe("1");
        $"{RaftProjectionStatus.Among([Group.Status()]).Single()}".ShouldMatch(
            "^the projection \"sums\" of the journal \"east\": offset 1, last event .* old, waits for a leader that");
        Group.Lead(3);
        Group.Settle();
        Applied.ShouldBe("1 2");
    }

    void Add(params IEnumerable<(long Offset, int Value)> events)
    {
        foreach (var (offset, value) in events) _east.Add(offset, new Book("east", value));
        Group.Settle();
    }

    bool Set(string journal, long offset)
    {
        Task<bool>? set = null;
        Cluster.World.Clients[0].Run(client => set = client.SetProjection("sums", journal, offset));
        Group.RunUntil(() => set!.IsCompleted);
        Cluster.RunFor(100.Milliseconds());
        return set!.Result;
    }

    void RestartAndLead(int node)
    {
        Cluster.Crash(node);
        Cluster.Restart(node);
        Group.Lead(node);
        Group.Settle();
    }

    /// <summary>Lists the values of its commands. A negative one also sends a message.</summary>
    public sealed class Tally : TransactionalStateMachine
    {
        public Tally(Func<int, bool> refuses)
        {
            var (values, outbox) = (Table<int, int>("values"), Outbox<SetSign>());
            Command((Book book) =>
            {
                values[values.Count] = book.Value;
                if (refuses(book.Value)) throw new RequestRefusedException($"No {book.Value}.");
                if (book.Value < 0) outbox.Send(new SetSign(book.Value));
            });
            Query((Glance _) => string.Join(' ', values.Values));
        }
    }
}
