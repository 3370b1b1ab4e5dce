namespace AkkaRaft.Tests.Groups;

public sealed class MachineVersionsTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Trait("RaftBug", "B89")]
    public async Task The_group_switches_to_a_version_when_all_members_have_it()
    {
        await using var cluster = new LocalCluster(3);
        foreach (var node in new[] { 1, 2 }) cluster.Start(node);
        cluster.Start<TallyInCents>(3);
        (await cluster.Groups[1].Propose<long>(new Increase(5), Patience)).ShouldBe(5);
        await cluster.Lead(3);

        var refused = await Should.ThrowAsync<CommandNotAgreedException>(() =>
            cluster.Groups[3].Propose<long>(new AddCents(1), Patience));

        refused.Message.ShouldContain("node 1 has no handler for it, node 2 has no handler for it");
        await Eventually.Holds("the leader says what holds the upgrade up",
            async () => (await cluster.Groups[3].GetStatus(Patience)).Upgrade!.HeldUp
            .Contains("version 2 of the state machine waits for nodes 1, 2"), Patience);
        (await cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(6);

        // Until the last node is replaced, each of them may go back.
        foreach (var node in new[] { 3, 1 })
        {
            await cluster.Stop(node);
            if (node == 3) cluster.Start(node);
            else cluster.Start<TallyInCents>(node);
            (await cluster.Groups[node].Query<long>(new HowMany(), timeout: Patience)).ShouldBe(6);
        }

        foreach (var node in new[] { 2, 3 })
        {
            await cluster.Stop(node);
            cluster.Start<TallyInCents>(node);
        }

        await Eventually.Holds("the group counts in cents",
            async () => await cluster.Groups[3].Query<long>(new HowMany(), timeout: Patience) == 600, Patience);
        (await cluster.Groups[3].Propose<long>(new AddCents(1), Patience)).ShouldBe(601);
        (await cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(701);
        foreach (var group in cluster.Groups.Values)
            (await group.Query<long>(new HowMany(), timeout: Patience)).ShouldBe(701);

        // The same result from the log and from a snapshot.
        await cluster.Stop(2);
        cluster.Start(2);
        (await Should.ThrowAsync<RaftNodeException>(() => cluster.Groups[2].WhenReady.WaitAsync(Patience))).Message
            .ShouldContain("the group runs version 2 of its state machine, and this node has 1");
    }

    [Fact]
    public async Task A_command_is_retired_in_one_release_and_dropped_in_the_next()
    {
        await using var cluster = new LocalCluster(1);
        cluster.Start<TallyWithDecreases>(1);
        (await cluster.Groups[1].Propose<long>(new Decrease(5), Patience)).ShouldBe(-5);

        await cluster.Stop(1);
        cluster.Start(1);
        (await Should.ThrowAsync<RaftNodeException>(() => cluster.Groups[1].WhenReady.WaitAsync(Patience))).Message
            .ShouldContain($"the state machine has no handler for the command {typeof(Decrease)}");

        await cluster.Stop(1);
        cluster.Start<TallyThatRetiresDecreases>(1);
        (await cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(-4);
        (await Should.ThrowAsync<CommandRejectedException>(() =>
            cluster.Groups[1].Propose<long>(new Decrease(5), Patience)))
            .Message.ShouldContain("has retired commands of type");
    }

    /// <summary>The log may still have them, and a new node has no handler.</summary>
    [Fact, Slow]
    public async Task A_new_node_gets_a_snapshot_instead_of_commands_that_were_dropped()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.snapshot.entries = 4");
        int[] nodes = [1, 2, 3];
        foreach (var node in nodes) cluster.Start<TallyWithDecreases>(node);
        for (var i = 0; i < 20; i++) await cluster.Groups[1].Propose<long>(new Decrease(1), Patience);
        for (var i = 0; i < 20; i++) await cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        foreach (var node in nodes)
        {
            await Eventually.Holds("a snapshot behind the last decrease", async () =>
                (await cluster.Groups[node].GetStatus(Patience)).Snapshot.Last?.Index.Value > 30, Patience);
        }

        foreach (var node in nodes) await cluster.Stop(node);
        foreach (var node in new[] { 1, 2 }) cluster.Start(node);
        cluster.DeleteFolderOf(3);
        await cluster.Groups[1].Client.RemoveMember(new NodeId("3"), timeout: Patience);
        var newcomer = cluster.Start(3, settings => settings.WithMembers().WithJoin(true));
        await cluster.Groups[1].Client.AddMember(new RaftMember(new NodeId("3"), cluster.AddressOf(3)),
            timeout: Patience);

        await cluster.Groups[1].Client.WaitUntilVoter(new NodeId("3"), timeout: Patience);

        (await newcomer.Query<long>(new HowMany(), new ReadOptions { From = ReadFrom.LocalNode }, Patience))
            .ShouldBe(0);
    }
}

public sealed class TallyInCents : RaftStateMachine
{
    long _value;

    public TallyInCents()
    {
        Version(2, upgrade: () => _value *= 100);
        Command<Increase>(increase => _value += increase.By);
        Command<Increase>(increase => _value += 100 * increase.By, since: 2);
        Command<AddCents>(add => _value += add.Cents, since: 2);
        Query<HowMany>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}

public sealed record AddCents(long Cents);

public sealed class TallyThatRetiresDecreases : RaftStateMachine
{
    long _value;

    public TallyThatRetiresDecreases()
    {
        Command<Increase>(increase => _value += increase.By);
        Command<Decrease>(decrease => _value -= decrease.By);
        Retire<Decrease>();
        Query<HowMany>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}
