using System.Runtime.CompilerServices;
using static AkkaRaft.Simulation.Tests.Watching.WatchedGroup;

namespace AkkaRaft.Simulation.Tests.Watching;

/// <summary>The stream of a watch: what it delivers, what it costs, and what it outlasts.</summary>
public sealed class WatchTests : IDisposable
{
    static readonly Glance Sign = new("sign");

    readonly StrongBox<int> _runs = new();
    WatchedGroup? _group;

    WatchedGroup Group => _group ??= new WatchedGroup(() => new Shelf(_runs));

    SimulatedCluster Cluster => Group.Cluster;

    public void Dispose() => _group?.Dispose();

    [Fact]
    public void An_unchanged_answer_is_not_delivered_and_a_slow_reader_gets_the_latest()
    {
        var (quick, slow) = (Group.Watch(Sign), Group.Watch(Sign, readingTime: 2.Seconds()));

        Group.Write(new SetSign(0), new SetSign(1), new SetSign(1), new SetSign(2), new SetSign(3));
        Cluster.RunFor(2.Seconds());
        Group.Write(new SetSign(4), new SetSign(3));
        Cluster.RunFor(5.Seconds());

        quick.Answers.ShouldBe(["0", "1", "2", "3", "4", "3"]);
        slow.Answers.ShouldBe(["0", "3"]);
    }

    [Fact]
    public void Equal_queries_share_their_runs_until_the_last_reader_has_left()
    {
        var watchers = Enumerable.Range(0, 5).Select(_ => Group.Watch(Sign)).ToList();
        watchers[0].Leave();
        _runs.Value = 0;

        Group.Write(new SetSign(1));
        (_runs.Value, string.Join(' ', watchers.Select(one => one.Answers[^1]))).ShouldBe((1, "0 1 1 1 1"));

        watchers.ForEach(one => one.Leave());
        Cluster.RunFor(3.Seconds());
        Group.Write(new SetSign(2));
        _runs.Value.ShouldBe(1);
        watchers.ShouldAllBe(one => one.Error is OperationCanceledException);
    }

    [Fact]
    public void A_reader_that_joins_gets_no_answer_from_before_it_came()
    {
        Group.Watch(new Glance("clock"));
        Cluster.RunFor(5.Seconds());

        Group.Watch(new Glance("clock")).Answers.ShouldBe([$"{Group.Leader.Clock.Utc:T}"]);
    }

    [Fact]
    public void A_row_that_is_written_all_the_time_is_read_every_20_ms_at_most()
    {
        var watcher = Group.Watch(Sign);
        var (began, runs) = (Cluster.Now, _runs.Value);

        for (var value = 1; value <= 100; value++) Cluster.SendUntilDone(new SetSign(value), client: 2);
        var most = 1 + (int)((Cluster.Now - began) / 20.Milliseconds());
        (_runs.Value - runs).ShouldBeInRange(1, most);

        Cluster.RunFor(50.Milliseconds());
        watcher.Answers[^1].ShouldBe("100");
    }

    [Fact]
    public void An_answer_that_depends_on_the_clock_is_renewed_and_an_idle_watch_lets_its_group_rest()
    {
        var watcher = Group.Watch(new Glance("clock"), Follower, renews: true);

        Cluster.RunFor(300.Seconds());

        watcher.Answers.Count.ShouldBeInRange(8, 14);
        Group.RunUntil(() => Group.Leader.View.State!.Quiescence.IsQuiescent);
    }

    [Theory, InlineData(Remote), InlineData(Follower)]
    public void A_write_after_a_long_idle_time_is_seen_at_once(int at)
    {
        var watcher = Group.Watch(Sign, at);
        Cluster.RunFor(100.Seconds());

        Group.Write(new SetSign(1));

        (_runs.Value, watcher.Answers[^1]).ShouldBe((2, "1"));
    }

    [Fact]
    public void A_refusal_ends_the_stream()
    {
        var watcher = Group.Watch(new Glance("secret", 1));

        Group.Write(new Stock(1, 1));

        watcher.Answers.ShouldBe(["open"]);
        watcher.Error.ShouldBeOfType<RequestRefusedException>().Message.ShouldBe("It is private now.");
    }

    [Fact]
    public void An_error_ends_the_stream_only_if_it_repeats()
    {
        var once = Group.Watch(new Glance("failing", At: 1));
        var always = Group.Watch(new Glance("failing", At: 100));

        (once.Answers.Single(), once.Error).ShouldBe(("done", null));
        always.Error.ShouldBeOfType<QueryFailedException>().Message.ShouldContain("It took too long.");
        _runs.Value.ShouldBe(4);
    }

    [Theory]
    [InlineData(Remote, true), InlineData(LeaderNode, true), InlineData(Follower, true), InlineData(Follower, false)]
    public void A_query_that_no_build_knows_ends_the_stream(int at, bool isTransactional)
    {
        using var group = new WatchedGroup(() => isTransactional ? new Shelf() : new ReadSetTests.SignInField());

        group.Watch(new NewGlance(), at).Error.ShouldBeOfType<QueryFailedException>();
    }

    [Fact]
    public void A_watch_of_a_new_query_waits_for_its_deployment()
    {
        using var group = new WatchedGroup(new ClusterOptions
            { StateMachine = () => new Shelf(), NextStateMachine = () => new Shelf(migrates: true) });

        group.Cluster.Upgrade(3);
        group.Settle();

        var upgraded = group.Cluster.AllNodes[2];
        var watcher = new Watcher<string>(upgraded.Host!, upgraded.Group!.Client, new NewGlance(), default);
        group.Cluster.RunFor(20.Seconds());
        group.Cluster.Upgrade(2);
        group.Cluster.RunFor(20.Seconds());

        watcher.Error.ShouldBeNull();
        watcher.Answers.ShouldBe(["0"]);
    }

    [Fact]
    public void Closing_the_client_ends_the_stream()
    {
        var watcher = Group.Watch(Sign);

        Cluster.RestartClient(1);
        Cluster.RunFor(100.Milliseconds());

        watcher.Error.ShouldBeOfType<ClientClosedException>();
    }

    [Theory, InlineData(Remote), InlineData(Follower)]
    public void A_watch_continues_through_an_outage(int at)
    {
        var watcher = Group.Watch(Sign, at);

        Cluster.Crash(1);
        Cluster.Crash(3);
        Cluster.RunFor(40.Seconds());
        Cluster.Start();
        Group.Write(new SetSign(1));
        Cluster.RunFor(6.Seconds());

        watcher.Answers.ShouldBe(["0", "1"]);
    }

    // No connection closes, as when its machine loses power.
    [Fact]
    public void A_node_that_falls_silent_is_left_within_seconds()
    {
        var watcher = Group.Watch(Sign);

        Cluster.Pause(LeaderNode);
        Group.Write(new SetSign(1));
        Cluster.RunFor(6.Seconds());

        watcher.Answers.ShouldBe(["0", "1"]);
    }

    [Fact]
    public void A_lost_notice_is_found_by_the_next_check()
    {
        var watcher = Group.Watch(Sign);
        Cluster.MoveClient(2, LeaderNode);
        Group.Write(new Stock(1, 1));

        // The writer is in the leader's process, so only the notice is lost.
        Cluster.World.Network.SetCut(Group.Leader.Host!.Name, Cluster.World.Clients[0].Host.Name, isCut: true);
        Group.Write(new SetSign(1));
        watcher.Answers.ShouldBe(["0"]);

        Cluster.Heal();
        Cluster.RunFor(1100.Milliseconds());
        watcher.Answers.ShouldBe(["0", "1"]);
    }

    [Fact]
    public void A_deposed_leader_that_its_client_still_reaches_gives_its_watches_up()
    {
        var watcher = Group.Watch(Sign);

        Cluster.PartitionNodes([1], [2, 3]);
        Group.RunUntil(() => Cluster.Leader is 2 or 3);
        Group.Write(new SetSign(1));
        Cluster.RunFor(3.Seconds());

        watcher.Answers.ShouldBe(["0", "1"]);
    }

    [Fact]
    public void Without_room_for_its_read_set_a_watch_asks_each_second()
    {
        using var group = new WatchedGroup(new ClusterOptions
        {
            StateMachine = () => new Shelf(_runs),
            Settings = settings => settings.WithInternal(old => old with { MaxReadSets = 1 }),
        });
        var (kept, polling) = (group.Watch(new Glance("count")), group.Watch(Sign));

        group.Write(new SetSign(1));
        group.Cluster.RunFor(1300.Milliseconds());
        polling.Answers.ShouldBe(["0", "1"]);

        // The node forgets the first set, and so has room for the second.
        kept.Leave();
        group.Cluster.RunFor(2.Seconds());
        var runs = _runs.Value;
        group.Cluster.RunFor(10.Seconds());
        _runs.Value.ShouldBe(runs);
    }
}
