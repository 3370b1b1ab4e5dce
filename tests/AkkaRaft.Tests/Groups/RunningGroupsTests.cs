namespace AkkaRaft.Tests.Groups;

public sealed class RunningGroupsTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    sealed class Clerk : ReceiveActor
    {
        public Clerk() => ReceiveAsync<Increase>(async increase =>
            Sender.Tell(await Raft.Get(Context.System).Group().Propose<long>(increase, Patience)));
    }

    static RaftGroup Start(ActorSystem system, string group) =>
        Raft.Get(system).Start(Props.Create(() => new Tally()), RaftSettings.Create(system, group));

    [Fact]
    public async Task An_actor_uses_the_group_that_was_started_elsewhere()
    {
        await using var cluster = new LocalCluster(1);
        cluster.Start(1);

        (await cluster.SystemOf(1).ActorOf(Props.Create(() => new Clerk())).Ask<long>(new Increase(3), Patience))
            .ShouldBe(3);
    }

    [Fact]
    public async Task Each_of_two_groups_is_found_by_its_name_and_the_configured_one_without()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.group = stock");
        var system = cluster.NewSystem(1);
        var (orders, stock) = (Start(system, "orders"), Start(system, "stock"));

        Raft.Get(system).Group("orders").ShouldBeSameAs(orders);
        Raft.Get(system).Group(new GroupId("stock")).ShouldBeSameAs(stock);
        Raft.Get(system).Group().ShouldBeSameAs(stock);
        (await Raft.Get(system).WhenStarted("orders")).ShouldBeSameAs(orders);
        (await Raft.Get(system).WhenStarted()).ShouldBeSameAs(stock);

        var missing = Should.Throw<GroupNotRunningException>(() => Raft.Get(system).Group("order"));
        missing.Message.ShouldContain(
            "\"order\" was not started in actor system \"tally\". Running there: \"orders\", \"stock\".");
        missing.Running.ShouldBe([new GroupId("orders"), new GroupId("stock")]);
        missing.IsSurelyNotApplied.ShouldBeTrue();
    }

    [Fact]
    public async Task A_waiter_gets_the_group_when_it_starts_also_after_a_failed_start()
    {
        await using var cluster = new LocalCluster(1);
        var system = cluster.NewSystem(1);
        using var impatient = new CancellationTokenSource();
        var first = Raft.Get(system).WhenStarted("default");
        var second = Raft.Get(system).WhenStarted(new GroupId("default"));
        var third = Raft.Get(system).WhenStarted("default", impatient.Token);
        Should.Throw<GroupNotRunningException>(() => Raft.Get(system).Group())
            .Message.ShouldContain("No group runs there.");

        await impatient.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(third);
        Should.Throw<RaftSettingsException>(() =>
            Raft.Get(system).Start(Props.Create(() => new Tally()), RaftSettings.Create(system).WithDataDir("")));
        first.IsCompleted.ShouldBeFalse();
        var group = Start(system, "default");

        (await first.WaitAsync(Patience)).ShouldBeSameAs(group);
        (await second.WaitAsync(Patience)).ShouldBeSameAs(group);
    }

    [Fact]
    public async Task A_stopped_group_is_not_given_and_the_one_that_a_new_system_starts_is()
    {
        await using var cluster = new LocalCluster(1);
        var old = cluster.Start(1);
        var system = cluster.SystemOf(1);
        await old.Stop().WaitAsync(Patience);

        Should.Throw<GroupNotRunningException>(() => Raft.Get(system).Group())
            .Message.ShouldContain("has stopped in actor system \"tally\". No group runs there.");
        (await Should.ThrowAsync<GroupNotRunningException>(Raft.Get(system).WhenStarted()))
            .Group.ShouldBe(old.Settings.GroupId);

        await cluster.Stop(1);
        var again = cluster.Start(1);
        Raft.Get(cluster.SystemOf(1)).Group().ShouldBeSameAs(again);
    }

    [Fact]
    public async Task A_group_that_failed_says_why()
    {
        await using var cluster = new LocalCluster(1);
        var group = cluster.Start(1);
        var fatal = group.Propose<long>(new Increase(13), Patience);
        await group.WhenStopped.WaitAsync(Patience);
        await group.Client.DisposeAsync();
        await Should.ThrowAsync<OutcomeUnknownException>(fatal);

        var gone = Should.Throw<GroupNotRunningException>(() => Raft.Get(cluster.SystemOf(1)).Group());

        gone.Message.ShouldContain("13 brings bad luck");
        gone.InnerException.ShouldBeSameAs((await group.WhenStopped).Cause);
    }

    [Fact]
    public async Task The_wait_ends_with_the_actor_system()
    {
        await using var cluster = new LocalCluster(1);
        var system = cluster.NewSystem(1);
        var raft = Raft.Get(system);
        var waiting = raft.WhenStarted();

        await cluster.Stop(1);

        (await Should.ThrowAsync<GroupNotRunningException>(waiting.WaitAsync(Patience)))
            .Message.ShouldContain("has terminated");
        await Should.ThrowAsync<GroupNotRunningException>(raft.WhenStarted("another").WaitAsync(Patience));
    }
}
