namespace AkkaRaft.Simulation.Tests.Invariants;

public sealed class LeaderAppendOnlyTests
{
    readonly World _world = new World(_ => new LeaderAppendOnly()).Start(1, term: 2, vote: 1, log: "1 1").Leads(1);

    [Fact]
    public void A_leader_that_appends_is_accepted() =>
        _world.Wants(1, new AppendToLog(1, World.Entry(2, 1), [World.CommandAt(3, 2)]))
            .Changes(1, state => state.Log.Append([World.CommandAt(3, 2)])).ShouldHold();

    [Fact]
    public void A_follower_may_truncate_what_it_had_as_a_leader()
    {
        _world.Changes(1, state => state.Role = RaftRole.Follower).Takes(1, World.Entry(1, 1), World.CommandAt(2, 2))
            .ShouldHold();
    }

    [Fact]
    public void A_leader_that_overwrites_an_entry_is_reported() =>
        _world.Takes(1, World.Entry(1, 1), World.CommandAt(2, 2))
            .ShouldBreak("node 1 (leader of term 2)", "had entry 2/1", "entry 2/2 over it");

    [Fact]
    public void A_leader_that_truncates_and_appends_more_is_reported() =>
        _world.Takes(1, World.Entry(1, 1), World.CommandAt(2, 2), World.CommandAt(3, 2))
            .ShouldBreak("had entry 2/1", "entry 2/2 over it");

    [Fact]
    public void A_leader_whose_log_became_shorter_is_reported() =>
        _world.Takes(1, EntryId.Zero, World.CommandAt(1, 2)).ShouldBreak("had a log up to 2/1", "now it ends at 1/2");

    [Fact]
    public void A_write_that_truncates_a_leaders_journal_is_reported() =>
        _world.Wants(1, new AppendToLog(1, World.Entry(1, 1), [World.CommandAt(2, 2)]))
            .ShouldBreak("to keep its log up to 1/1 only", "ended at 2/1");

    [Fact]
    public void A_leader_that_compacts_its_log_and_appends_is_accepted() =>
        _world.StoresSnapshot(1, _world.Snapshot(2, 1)).Compacts(1, 1).Compacts(1, 2)
            .Changes(1, state => state.Log.Append([World.CommandAt(3, 2)])).ShouldHold();

    [Fact]
    public void A_leader_that_compacts_and_overwrites_an_entry_is_reported() =>
        _world.Compacts(1, 1).Takes(1, World.Entry(1, 1), World.CommandAt(2, 2))
            .ShouldBreak("had entry 2/1", "entry 2/2 over it");

    [Fact]
    public void A_leader_whose_log_is_reset_is_reported()
    {
        _world.Changes(1, state => state.Log.Install(World.Entry(4, 2)))
            .ShouldBreak("had a log up to 2/1", "begins after 4/2");
        new World(_ => new LeaderAppendOnly()).Start(1, term: 2, vote: 1, log: "1 1").Leads(1)
            .Wants(1, new RestartLog(1, World.Entry(4, 2)))
            .ShouldBreak("reset its log to 4/2", "ended at 2/1");
    }
}
