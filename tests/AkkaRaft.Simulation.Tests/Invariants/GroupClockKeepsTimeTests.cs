namespace AkkaRaft.Simulation.Tests.Invariants;

public sealed class GroupClockKeepsTimeTests
{
    readonly World _world = new World(_ => new GroupClockKeepsTime()).Start(1, term: 1).Leads(1);

    public GroupClockKeepsTimeTests() => Appends(1, seconds: 0).Waits(10.Seconds());

    [Fact]
    public void Under_one_leader_it_follows_that_leaders_clock() => Appends(1, seconds: 10).ShouldHold();

    [Fact]
    public void A_clock_that_is_frozen_under_a_leader_is_reported() =>
        Appends(1, seconds: 9).ShouldBreak("frozen", "has 00:00:09", "it is 00:00:10");

    [Fact]
    public void A_clock_that_runs_ahead_under_a_leader_is_reported() =>
        Appends(1, seconds: 11).ShouldBreak("early", "has 00:00:11");

    [Theory, InlineData(0), InlineData(10)]
    public void A_new_leader_may_count_the_time_that_its_predecessor_led(int seconds) =>
        Succeeds(seconds).ShouldHold();

    [Fact]
    public void A_new_leader_that_counts_time_without_a_leader_is_reported() =>
        Succeeds(seconds: 11).ShouldBreak("early", "entry 2/2", "only led up to 00:00:10");

    [Fact]
    public void A_batch_has_the_time_at_which_its_evaluation_began() => AppendsBatch(seconds: 10).ShouldHold();

    [Theory, InlineData(9, "frozen"), InlineData(12, "early")]
    public void A_batch_with_another_time_is_reported(int seconds, string what) =>
        AppendsBatch(seconds).ShouldBreak(what);

    [Fact]
    public void An_entry_after_a_batch_that_keeps_its_time_is_reported()
    {
        AppendsBatch(seconds: 10);
        Appends(1, seconds: 10).ShouldBreak("frozen", "it is 00:00:12");
    }

    World AppendsBatch(int seconds)
    {
        var basis = new BatchBasis(World.Entry(2, 1), DateTimeOffset.UnixEpoch, default);
        _world.Tells(invariant => invariant.OnPrepared(_world[1], _world.View)).Waits(2.Seconds())
            .Wants(1, new BatchAppended(new AppendBatch(basis, [new Proposal()])));
        return Appends(1, seconds);
    }

    World Succeeds(int seconds)
    {
        var first = _world[1].State!.Log[new LogIndex(1)];
        _world.Crashes(1).Waits(60.Seconds()).Start(2, term: 2, entries: [first]).Leads(2);
        return Appends(2, seconds);
    }

    World Appends(int node, int seconds)
    {
        var state = _world[node].State!;
        var previous = state.Log.Last;
        var entry = new NoOpEntry(new EntryId(previous.Index.Next, state.Term), DateTimeOffset.UnixEpoch)
            { Moment = new LogMoment(Formats.GroupClock, seconds.Seconds()) };
        return _world.Takes(node, previous, entry).Wants(node, new AppendToLog(0, previous, [entry]));
    }
}
