using System.Runtime.CompilerServices;
using static AkkaRaft.Simulation.Tests.Watching.WatchedGroup;

namespace AkkaRaft.Simulation.Tests.Watching;

/// <summary>Each kind of read notices the writes that change it, and no others. No watcher here renews.</summary>
public sealed class ReadSetTests
{
    readonly StrongBox<int> _runs = new();

    /// <summary>A query, a write that it has not read, one that it has, and its answers. Jars 10, 20 exist.</summary>
    static readonly Dictionary<string, (Glance Query, object Other, object Touching, string Answers)> Cases = new()
    {
        ["a key"] = (new("key", 10), new Stock(11, 1), new Stock(10, 2), "1|2"),
        ["a removed key"] = (new("key", 10), new Unstock(20), new Unstock(10), "1|"),
        ["a missing key"] = (new("has", 15), new Stock(16, 1), new Stock(15, 1), "False|True"),
        ["a cell"] = (new("sign"), new Stock(10, 2), new SetSign(7), "0|7"),
        ["a count"] = (new("count"), new SetSign(1), new Stock(99, 1), "2|3"),
        ["a finished scan"] = (new("range", 5), new Stock(15, 1), new Stock(14, 3), "1|1 3"),
        ["the gap before a first row"] = (new("first", 5), new Stock(11, 2), new Stock(5, 3), "1|3"),
        ["a first row"] = (new("first", 5), new Stock(4, 2), new Stock(10, 3), "1|3"),
        ["the gap after a last row"] = (new("last", 25), new Stock(19, 2), new Stock(24, 3), "5|3"),
        ["a last row"] = (new("last", 25), new Stock(25, 2), new Stock(20, 3), "5|3"),
        ["the entries of an index"] = (new("index", 1), new Stock(30, 2), new Stock(40, 1), "10|10 40"),
        ["the rows of an index"] = (new("index", 1), new Stock(20, 6), new Stock(10, 1, 3600.Seconds()), "10|10*"),
        ["a key of an index"] = (new("indexed", 3), new Stock(30, 2), new Stock(30, 3), "False|True"),
        ["too many keys"] = (new("many"), new SetSign(1), new Stock(999, 1), "2|3"),
        ["a cleared table"] = (new("key", 10), new SetSign(1), new EmptyShelf(), "1|"),
    };

    public static TheoryData<int> Places => [Remote, LeaderNode, Follower];

    [Theory, MemberData(nameof(Places))]
    public void A_watch_runs_again_after_a_write_of_what_it_has_read_and_after_no_other(int at)
    {
        using var group = new WatchedGroup(() => new Shelf(_runs));
        foreach (var (name, (query, other, touching, answers)) in Cases)
        {
            group.Write(new EmptyShelf(), new SetSign(0), new Stock(10, 1), new Stock(20, 5));
            var watcher = group.Watch(query, at);
            var runs = _runs.Value;

            group.Write(other);
            _runs.Value.ShouldBe(runs, name);

            group.Write(touching);
            string.Join('|', watcher.Answers).ShouldBe(answers, name);
            watcher.Leave();
        }
    }

    [Fact]
    public void An_index_of_an_empty_table_notices_its_first_row()
    {
        using var group = new WatchedGroup(() => new Shelf());
        var watcher = group.Watch(new Glance("index", 1));

        group.Write(new Stock(10, 1));

        watcher.Answers.ShouldBe(["", "10"]);
    }

    [Fact]
    public void A_revision_changes_with_every_entry()
    {
        using var group = new WatchedGroup(() => new Shelf());
        var watcher = group.Watch(new Glance("revision"));

        group.Write(new Unstock(1));

        watcher.Answers.Count.ShouldBeGreaterThan(1);
    }

    [Theory, InlineData(Remote), InlineData(Follower)]
    public void A_timer_and_expiry_are_writes_too(int at)
    {
        using var group = new WatchedGroup(() => new Shelf());
        group.Write(new Stock(10, 1, Lasts: 3.Seconds()), new Restock(11, 2));
        var watcher = group.Watch(new Glance("range", 5), at);

        group.Cluster.RunFor(6.Seconds());

        watcher.Answers.ShouldBe(["1", "1 2", "2"]);
    }

    // Its entry in the index stays the same, so only the row tells.
    [Fact]
    public void An_index_notices_that_a_due_row_is_revived()
    {
        using var group = new WatchedGroup(() => new Shelf());
        group.Write(new Stock(20, 5), new Stock(10, 1, Lasts: 2.Seconds()));
        group.Cluster.RecoverFrom(LeaderNode);
        group.Settle();
        var watcher = group.Watch(new Glance("indexed", 1), LeaderNode);

        group.Write(new Stock(10, 1));

        watcher.Answers.ShouldBe(["False", "True"]);
    }

    [Fact]
    public void A_long_query_notices_a_write_that_was_committed_while_it_ran()
    {
        using var group = new WatchedGroup(() => new Shelf());
        group.Write(new Stock(10, 1));
        var watcher = group.Watch(new LongGlance(10));

        // In a simulation, a long query answers 100 ms after its view was frozen.
        group.Write(new Stock(10, 2), new Stock(10, 3));
        group.Cluster.RunFor(800.Milliseconds());

        watcher.Answers.ShouldBe(["1", "2", "3"]);
    }

    [Fact]
    public void A_watch_continues_through_a_migration()
    {
        var options = new ClusterOptions
            { StateMachine = () => new Shelf(), NextStateMachine = () => new Shelf(migrates: true) };
        using var group = new WatchedGroup(options);
        group.Write(new SetSign(7));
        var watcher = group.Watch(new Glance("sign"));

        group.Cluster.Upgrade(3);
        group.Cluster.Upgrade(2);
        group.Cluster.RunFor(10.Seconds());

        watcher.Answers.ShouldBe(["7", "0"]);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_deterministic_machine_can_be_watched(bool hasTables)
    {
        using var group = new WatchedGroup(() => hasTables ? new SignInTable() : new SignInField());
        var watcher = group.Watch(new Glance("sign"));

        group.Write(new SetSign(1), new SetSign(2));

        watcher.Answers.ShouldBe(["0", "1", "2"]);
    }

    [Fact]
    public void A_deterministic_step_touches_everything()
    {
        using var group = new WatchedGroup(new ClusterOptions
            { StateMachine = () => new SignInTable(), NextStateMachine = () => new SignInTable(hasStep: true) });
        group.Cluster.Upgrade(LeaderNode);
        group.Lead(LeaderNode);
        var watcher = group.Watch(new Glance("sign"));

        foreach (var node in (int[])[2, 3])
        {
            group.Cluster.Upgrade(node);
            group.Settle();
        }

        watcher.Answers.ShouldBe(["0", "-1"]);
    }

    public sealed class SignInTable : TableStateMachine
    {
        public SignInTable(bool hasStep = false)
        {
            var sign = Cell<int>("sign");
            if (hasStep) Version(2, upgrade: () => sign.Value = -1);

            Command((SetSign c) => { sign.Value = c.Value; });
            Query((Glance _) => $"{sign.Value}");
        }
    }

    public sealed class SignInField : RaftStateMachine
    {
        int _sign;

        public SignInField()
        {
            Command((SetSign c) => { _sign = c.Value; });
            Query((Glance _) => $"{_sign}");
        }
    }
}
