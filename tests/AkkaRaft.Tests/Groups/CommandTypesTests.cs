namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class CommandTypesTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_new_command_is_taken_when_all_members_know_it_and_until_then_nothing_stops()
    {
        await using var cluster = new LocalCluster(3);
        foreach (var node in new[] { 1, 2 }) cluster.Start(node);
        cluster.Start<TallyWithDecreases>(3);
        (await cluster.Groups[1].Propose<long>(new Increase(5), Patience)).ShouldBe(5);
        await cluster.Lead(3);

        var refused = await Should.ThrowAsync<CommandNotAgreedException>(() =>
            cluster.Groups[3].Propose<long>(new Decrease(1), Patience));

        refused.Message.ShouldContain("node 1 has no handler for it, node 2 has no handler for it");
        refused.IsSurelyNotApplied.ShouldBeTrue();
        foreach (var node in new[] { 1, 2 })
        {
            (await cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(5 + node);
            await cluster.Stop(node);
            cluster.Start<TallyWithDecreases>(node);
        }

        await Eventually.Holds("the group takes it", async () =>
        {
            try
            {
                return await cluster.Groups[3].Propose<long>(new Decrease(1), Patience) == 6;
            }
            catch (CommandNotAgreedException)
            {
                return false;
            }
        }, Patience);

        await cluster.Stop(1);
        (await cluster.Groups[3].Propose<long>(new Decrease(1), Patience)).ShouldBe(5);
    }

    [Fact]
    public async Task A_leader_that_does_not_know_a_new_command_says_whom_it_waits_for()
    {
        await using var cluster = new LocalCluster(3);
        foreach (var node in new[] { 1, 2 }) cluster.Start(node);
        cluster.Start<TallyWithDecreases>(3);
        await cluster.Groups[3].WhenReady.WaitAsync(Patience);
        await cluster.Lead(1);

        var refused = await Should.ThrowAsync<CommandNotAgreedException>(() =>
            cluster.Groups[3].Propose<long>(new Decrease(1), Patience));

        refused.Message.ShouldContain("node 1 has no handler for it, node 2 has no handler for it.");
        refused.IsSurelyNotApplied.ShouldBeTrue();
    }
}

public sealed class TallyWithDecreases : RaftStateMachine
{
    long _value;

    public TallyWithDecreases()
    {
        Command<Increase>(increase => _value += increase.By);
        Command<Decrease>(decrease => _value -= decrease.By);
        Query<HowMany>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}

public sealed record Decrease(long By);
