namespace AkkaRaft.Simulation.Tests.Invariants;

public sealed class BoundedStalenessTests
{
    // Index 1 was last a leader's commit index five seconds ago.
    readonly World _world = new World(_ => new BoundedStaleness()).Start(1, term: 1, log: "1 1")
        .Changes(1, state => state.Leadership = new LeaderState { FirstIndex = new LogIndex(1) })
        .Commits(1, 1).Commits(1, 2).Waits(5.Seconds()).Steps(1);

    [Theory, InlineData(2, 1), InlineData(1, 5)]
    public void An_answer_within_its_bound_is_accepted(int index, int seconds) => Reads(index, seconds).ShouldHold();

    [Fact]
    public void An_answer_that_is_too_old_is_reported() =>
        Reads(index: 1, seconds: 4).ShouldBreak("staleness of 00:00:04", "index 1");

    [Fact]
    public void Without_a_leader_even_the_newest_state_gets_too_old()
    {
        _world.Crashes(1).Waits(5.Seconds());
        Reads(index: 2, seconds: 4).ShouldBreak("index 2", "since 00:00:05");
    }

    [Fact]
    public void The_delay_of_a_recent_message_is_allowed_for()
    {
        _world.View.Arrivals.Add(at: 4.Seconds(), transit: 4.Seconds());
        Reads(index: 1, seconds: 2).ShouldHold();
        _world.Waits(3.Seconds());
        Reads(index: 1, seconds: 2).ShouldBreak("index 1");
    }

    [Fact]
    public void A_slow_clock_is_allowed_for()
    {
        _world.View.SlowestClockRate = 0.8;
        Reads(index: 1, seconds: 4).ShouldHold();
    }

    World Reads(int index, int seconds) => _world.Ends(
        new Operation(1, 1, "get", true, _world.View.Now, _world.View.Now, OperationOutcome.Done, null,
            new LogIndex(index)) { Read = new SimulatedRead(ReadConsistency.Local, MaxStaleness: seconds.Seconds()) });
}
