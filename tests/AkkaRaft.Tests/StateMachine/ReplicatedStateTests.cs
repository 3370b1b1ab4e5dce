namespace AkkaRaft.Tests.StateMachine;

public sealed class ReplicatedStateTests
{
    // A leader that is elected again without a restart has the same seed, and so begins a history with the same id.
    [Fact]
    public void The_view_shows_a_new_origin_although_nothing_else_has_changed()
    {
        var state = new ReplicatedState();
        foreach (var origin in (uint[])[1, 2])
        {
            var id = new EntryId(new LogIndex(origin), new Term(origin));
            state.Advance(new NoOpEntry(id, DateTimeOffset.UnixEpoch) { Seed = 7, Origin = origin });

            state.View.Origin.ShouldBe(origin);
        }
    }
}
