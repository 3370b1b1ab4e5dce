using AkkaRaft.Simulation.Tests.Cluster;
using AkkaRaft.Simulation.Tests.Migrations;
using AkkaRaft.Simulation.Tests.Reads;

namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>Who is refused while a leader's heap is nearly full. Node 1 leads, and its table has the row "a".</summary>
public sealed class FullHeapTests
{
    static readonly RaftResources Full = new(80L << 20, 100L << 20, 0, 0);

    [Fact]
    public void A_command_that_grows_the_tables_is_refused_until_there_is_room()
    {
        using var group = Filled();
        var last = group.Status().LastEntry;

        var refused = Try(group, new Change(Put: "b", Bytes: 10));

        refused.Outcome.ShouldBe(OperationOutcome.NotDone);
        refused.Error!.ShouldContain("The memory of node 1 is nearly full");
        Keys(group).ShouldBe("a");
        group.Status().LastEntry.ShouldBe(last);
        Measure(group, Full with { HeapBytes = 70L << 20 });
        Try(group, new Change(Put: "b", Bytes: 10)).Error.ShouldBeNull();
        Keys(group).ShouldBe("a b");
    }

    [Theory]
    [InlineData("a", 101, null, false, true)]
    [InlineData("a", 100, null, false, false)]
    [InlineData("a", 1, null, false, false)]
    [InlineData(null, 0, "a", false, false)]
    [InlineData("b", 100, "a", false, false)]
    [InlineData("b", 101, "a", false, true)]
    [InlineData("b", 500, "b", false, false)]
    [InlineData("b", 100, null, true, false)]
    [InlineData("b", 101, null, true, true)]
    public void What_a_command_frees_counts_against_what_it_adds(
        string? put, int bytes, string? remove, bool clears, bool isRefused)
    {
        using var group = Filled();

        (Try(group, new Change(put, bytes, remove, clears)).Error is not null).ShouldBe(isRefused);
    }

    [Fact]
    public void A_refused_command_leaves_no_idempotency_key_and_a_key_is_growth()
    {
        using var group = Filled();
        var grows = new Change(Put: "b", Bytes: 10).WithIdempotencyKey("grows");

        Try(group, grows).Outcome.ShouldBe(OperationOutcome.NotDone);
        Try(group, new Change(Put: "a", Bytes: 100).WithIdempotencyKey("replaces")).Error.ShouldNotBeNull();

        Measure(group, RaftResources.Unknown);
        Try(group, grows).Error.ShouldBeNull();
        Keys(group).ShouldBe("a b");
        Measure(group, Full);
        Try(group, grows).Error.ShouldBeNull("a repeat gets the stored result");
    }

    [Fact]
    public void Timers_outbox_results_and_new_sessions_are_not_refused()
    {
        using var group = Filled();
        Measure(group, RaftResources.Unknown);
        Try(group, new Later()).Error.ShouldBeNull();

        Measure(group, Full);
        group.Cluster.RestartClient(1);

        Try(group, new Change()).Error.ShouldBeNull();
        group.Cluster.RunFor(60.Seconds());
        Keys(group).ShouldBe("a delivered fired");
    }

    [Theory]
    [InlineData("timer", RaftTableStore.Memory), InlineData("timer", RaftTableStore.Disk)]
    [InlineData("message", RaftTableStore.Memory), InlineData("change", RaftTableStore.Memory)]
    public void Timers_messages_and_changes_are_growth(string what, RaftTableStore store)
    {
        using var group = Filled(store);

        Try(group, new Act(what)).Error.ShouldNotBeNull().ShouldContain("The memory of node 1 is nearly full");
    }

    [Fact]
    public void A_command_may_move_a_timer_and_may_announce_what_it_deletes()
    {
        using var group = Filled();
        Measure(group, RaftResources.Unknown);
        Try(group, new Act("timer")).Error.ShouldBeNull();
        Measure(group, Full);

        Try(group, new Act("timer")).Error.ShouldBeNull();
        Try(group, new Act("change", Remove: "a").WithIdempotencyKey("deletes")).Error.ShouldBeNull();
    }

    [Fact]
    public void The_default_limit_of_a_feed_follows_a_small_heap()
    {
        using var group = Filled();
        Measure(group, new RaftResources(0, 8 << 20, 0, 0));
        group.Cluster.Crash(1);
        group.Cluster.Restart(1);
        group.Lead(1);

        for (var i = 0; i < 20; i++) Try(group, new Act("change", Bytes: 50_000)).Error.ShouldBeNull();

        group.Settle();
        group.Status().Actions.Changes.ShouldBeInRange(9, 11);
    }

    [Theory, InlineData("tracked"), InlineData("untracked")]
    public void The_objects_that_a_command_keeps_follow_a_small_heap(string table)
    {
        using var group = Filled();
        Measure(group, new RaftResources(0, 1 << 20, 0, 0));
        for (var id = 1; id <= 3; id++) Try(group, new AddItem(id)).Error.ShouldBeNull();

        Try(group, new ReadItems(table)).Error.ShouldNotBeNull().ShouldContain("AsNoTracking()");
        Try(group, new ReadItems("copies")).Error.ShouldBeNull();
    }

    [Fact]
    public void A_migration_is_not_refused()
    {
        using var group = new Deployment(shelf => shelf.Values["b"] = 2);
        Measure(group, Full);

        group.Deploy();

        group.Versions.ShouldBe([2, 2, 2]);
        group.Send(new Simulator.Get("b")).ShouldBe(2);
    }

    [Fact]
    public void Tables_on_disk_grow_whatever_else_fills_the_heap()
    {
        using var group = Filled(RaftTableStore.Disk);

        Try(group, new Change(Put: "b", Bytes: 10)).Error.ShouldBeNull();
    }

    [Fact]
    public async Task An_idle_deterministic_machine_reports_its_heap_and_refuses_nothing()
    {
        using var cluster = new SimulatedCluster(1, new() { StateMachine = () => new TablesOnDiskTests.Shelf() });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new TablesOnDiskTests.Store(1));
        cluster.RunFor(60.Seconds());

        foreach (var node in cluster.AllNodes) node.Resources = Full;
        cluster.RunFor(3.Seconds());

        foreach (var node in cluster.AllNodes)
        {
            Task<RaftStatus>? status = null;
            cluster.World.Kernel.RunAs(node.Host!, () => status = node.Group!.GetStatus());
            cluster.RunUntil(new Condition("the status", _ => status!.IsCompleted));
            (await status!).Resources.ShouldBe(Full);
        }

        var stored = cluster.Send(new TablesOnDiskTests.Store(2));
        cluster.RunUntil(stored.Ended);
        stored.Result!.Error.ShouldBeNull();
    }

    static BoardCluster Filled(RaftTableStore store = RaftTableStore.Memory)
    {
        var group = new BoardCluster(all => all with
        {
            StateMachine = () => new Storeroom(),
            Settings = settings => settings.WithTableStore(store),
            Outbox = (_, _) => new Change(Put: "delivered", Bytes: 10),
        });
        group.Cluster.SendUntilDone(new Change(Put: "a", Bytes: 100));
        Measure(group, Full);
        return group;
    }

    static void Measure(ClusterDriver group, RaftResources resources)
    {
        foreach (var node in group.Cluster.AllNodes) node.Resources = resources;
        group.Cluster.RunFor(3.Seconds());
    }

    static Operation Try(BoardCluster group, object command)
    {
        var sent = group.Cluster.Send(command);
        group.Cluster.RunUntil(sent.Ended);
        return sent.Result!;
    }

    static object Keys(BoardCluster group) => group.Ask(1, new AllKeys()).Value;

    public sealed record Change(string? Put = null, int Bytes = 0, string? Remove = null, bool Clears = false);

    public sealed record Later;

    public sealed record Act(string What, string? Remove = null, int Bytes = 1);

    public sealed record AddItem(int Id);

    public sealed record ReadItems(string Table);

    public sealed record AllKeys;

    sealed class Storeroom : Board
    {
        public Storeroom()
        {
            var (rows, notes) = (Table<string, byte[]>("rows"), Outbox<Note>());
            Command((Change change) =>
            {
                if (change.Clears) rows.Clear();
                if (change.Put is { } put) rows[put] = new byte[change.Bytes];
                if (change.Remove is { } remove) rows.Remove(remove);
            });
            Command((Later _) =>
            {
                After(2.Seconds(), "timer", new Change(Put: "fired", Bytes: 10));
                After(2.Seconds(), "sender", new Act("message"));
            });
            var changes = ChangeFeed<string>("changes");
            Command((Act act) =>
            {
                if (act.Remove is { } remove) rows.Remove(remove);
                if (act.What == "timer") After(TimeSpan.FromDays(1), "tomorrow", new Later());
                if (act.What == "message") notes.Send(new Note("message"));
                if (act.What == "change") changes.Publish(new string('x', act.Bytes));
            });
            var (tracked, untracked) = (Table("tracked", (Item item) => item.Id), Table<int, Item>("untracked"));
            Command((AddItem add) =>
                tracked.Add(untracked[add.Id] = new Item(add.Id) { Notes = [new string('x', 50_000)] }));
            Command((ReadItems read) => read.Table switch
            {
                "tracked" => tracked.Values.Sum(item => item.Id),
                "untracked" => untracked.Values.Sum(item => item.Id),
                _ => untracked.AsNoTracking().Values.Sum(item => item.Id),
            });
            Query((AllKeys _) => string.Join(' ', rows.Keys));
        }
    }
}
