using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

/// <summary>The leader's state is far larger than its log may be. Node 2 keeps up, and node 3 does not.</summary>
public sealed class LogBudgetTests
{
    const int Limit = 100_000;
    const long StateBytes = 1L << 34;

    static readonly CoreOptions Bounded = new()
        { TakesSnapshots = true, MaxLogBytes = Limit, SnapshotEntries = 4, SnapshotMaxIntervals = 1000 };

    [Theory, InlineData(0, 0), InlineData(10_000, 0), InlineData(0, 1 << 20)]
    public void Neither_a_large_state_nor_trailing_entries_nor_an_archive_exceed_the_limit(int trailing, int archive) =>
        StaysBounded(Leader(Bounded with { TrailingEntries = trailing, ArchiveBytes = archive }));

    [Theory, InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public void A_slow_peer_does_not_hold_more_than_the_limit(bool tablesOnDisk, bool hasInstalled)
    {
        var (leader, sent) = Sending(Bounded with { TablesOnDisk = tablesOnDisk });
        if (hasInstalled) leader.Receives(Install(3, 3, InstallOutcome.Installed, match: sent));

        StaysBounded(leader);
    }

    [Fact]
    public void A_peer_that_got_a_large_snapshot_finds_the_log_up_to_the_next_one()
    {
        var (leader, sent) = Sending(Bounded with { SnapshotMaxIntervals = 12 });
        WriteUntilSnapshot(leader);
        Store(leader);

        leader.Receives(Install(3, 3, InstallOutcome.Installed, match: sent));

        leader.State.Log.Base.Index.Value.ShouldBe(sent);
    }

    [Theory, InlineData("is stored"), InlineData("fails"), InlineData("hangs")]
    public void The_machine_waits_for_a_snapshot_only_until_it(string outcome)
    {
        var leader = Leader(Bounded);
        for (var i = 0; i < 30; i++) Write(leader);
        leader.State.Applied.Value.ShouldBeLessThan(leader.CommitIndex);

        if (outcome == "is stored") Store(leader);
        else if (outcome == "fails") leader.Receives(new SnapshotNotStored(leader.State.Taking!)).Waits(50);
        else for (var i = 0; i < 30; i++) leader.Receives(Accepted(2, 3, leader.CommitIndex)).Waits(100);

        leader.State.Applied.Value.ShouldBe(leader.CommitIndex);
    }

    [Fact]
    public void The_machine_advances_in_step_with_a_slow_snapshot()
    {
        var leader = Leader(Bounded);
        WriteUntilSnapshot(leader);
        Store(leader);
        WriteUntilSnapshot(leader);
        leader.State.Budget.WantedBytes.ShouldBe(0);
        for (var i = 0; i < 60; i++) Write(leader);

        for (var tenths = 1; tenths <= 10; tenths++)
        {
            var before = leader.State.Applied;
            leader.Receives(Accepted(2, 3, leader.CommitIndex)).Waits(500);
            leader.Receives(new SnapshotAdvanced(StateBytes * tenths / 10));
            (leader.State.Applied - before).ShouldBeInRange(1, 2);
        }
    }

    static Core Leader(CoreOptions options) => Core.Leader(term: 3, log: "1 3", commit: 2, options: options);

    static (Core Leader, long Sent) Sending(CoreOptions options)
    {
        var leader = Leader(options with { TrailingEntries = 0 });
        WriteUntilSnapshot(leader);
        Store(leader);
        leader.Receives(Conflict(3, 3, at: "1/1", hint: "0/0")).Effects.OfType<SendSnapshotChunk>().ShouldNotBeEmpty();
        return (leader, leader.CommitIndex);
    }

    static void StaysBounded(Core leader)
    {
        var log = leader.State.Log;
        for (var i = 1; i <= 300; i++)
        {
            Write(leader);
            log.Slice(log.Base.Index.Next, log.Last.Index, int.MaxValue, long.MaxValue).Sum(entry => entry.Size)
                .ShouldBeLessThanOrEqualTo(Limit);
            if (i % 20 == 0 && leader.State.Taking is not null) Store(leader);
        }

        leader.State.Applied.Value.ShouldBe(leader.CommitIndex);
    }

    static void WriteUntilSnapshot(Core leader)
    {
        while (leader.State.Taking is null) Write(leader);
    }

    static void Write(Core leader)
    {
        var last = leader.Receives(Propose(new string('x', 1000))).State.Log.Last.Index.Value;
        leader.LogDurable(last).Receives(Accepted(2, 3, last));
    }

    static void Store(Core leader) =>
        leader.Receives(new SnapshotStored(new StoredSnapshot(leader.State.Taking!, StateBytes, 7)));
}
