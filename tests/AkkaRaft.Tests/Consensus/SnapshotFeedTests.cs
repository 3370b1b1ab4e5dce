using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

/// <summary>The state machine of an empty node takes in a snapshot while it comes.</summary>
public sealed class SnapshotFeedTests
{
    static readonly TransferId First = new(new Term(3), 1);

    [Fact]
    public void The_machine_of_an_empty_node_restores_the_snapshot_while_it_arrives_and_it_counts_when_it_is_durable()
    {
        var node = Core.Follower(term: 3, log: "", commit: 0);

        node.Receives(Piece(2, 3, Snapshot("5/3"), 0, 4))
            .Did("receives snapshot 5/3 transfer 3.1, its machine too", "stores transfer 3.1, 4 bytes from 0");
        (node.State.Applied, node.CommitIndex).ShouldBe((LogIndex.Zero, 0));

        node.Receives(new SnapshotReceived(First, Snapshot("5/3"))).Effects.OfType<RestoreMachine>().Single().HasBegun
            .ShouldBeTrue();
        node.State.Applied.ShouldBe(LogIndex.Zero);
        node.Receives(new MachineRestored(new LogIndex(5))).State.Applied.ShouldBe(new LogIndex(5));
    }

    [Fact]
    public void A_machine_with_a_state_keeps_it_until_the_snapshot_is_durable()
    {
        var node = Core.Follower(term: 3, log: "1", commit: 1);

        node.Receives(Piece(2, 3, Snapshot("5/3"), 0, 4)).Effects.OfType<BeginReceiving>().Single().FeedsMachine
            .ShouldBeFalse();

        node.Receives(new SnapshotReceived(First, Snapshot("5/3"))).Effects.OfType<RestoreMachine>().Single().HasBegun
            .ShouldBeFalse();
    }

    [Fact]
    public void Whatever_ends_the_transfer_gives_the_node_another_machine()
    {
        Fed().Receives(new SnapshotNotReceived(First)).Did("begins with another machine");
        Fed().Receives(Append(from: 3, term: 4, after: "0/0")).Effects.ShouldContain(RenewMachine.Instance);
        Fed().TimesOut().Effects.ShouldContain(RenewMachine.Instance);
        Fed().Receives(Piece(2, 3, Snapshot("6/3"), 0, 4, transfer: 2)).Did("begins with another machine",
            "receives snapshot 6/3 transfer 3.2, its machine too", "stores transfer 3.2, 4 bytes from 0");
    }

    /// <summary>A leader whose log reaches back may overtake the snapshot.</summary>
    [Fact]
    public void Entries_wait_for_the_snapshot_and_go_to_another_machine_if_it_does_not_come()
    {
        var node = Fed("1 1 3");
        node.Receives(Append(from: 2, term: 3, after: "3/3", commit: 2)).Effects.OfType<ApplyCommitted>().ShouldBeEmpty();
        node.CommitIndex.ShouldBe(2);

        node.Receives(new SnapshotNotReceived(First)).Did("begins with another machine", "applies 1/1 2/1");
    }

    [Fact]
    public void A_machine_that_fails_on_it_gets_it_again_when_it_is_durable()
    {
        var node = Fed();

        node.Receives(new MachineRenewed(First)).DidNothing();
        node.Receives(Piece(2, 3, Snapshot("5/3"), 4, 4)).Did("stores transfer 3.1, 4 bytes from 4");

        node.Receives(new SnapshotReceived(First, Snapshot("5/3"))).Effects.OfType<RestoreMachine>().Single().HasBegun
            .ShouldBeFalse();
    }

    /// <summary>The log has all of the snapshot; nobody knew that it is committed.</summary>
    [Fact]
    public void A_log_that_holds_the_snapshots_last_entry_continues_after_the_restored_state()
    {
        var node = Fed("1 1 3 3 3 3");

        node.Receives(new SnapshotReceived(First, Snapshot("5/3"))).Effects.OfType<ApplyCommitted>().ShouldBeEmpty();
        node.Log.ShouldBe("1/1 2/1 3/3..6/3");
        node.Receives(Append(from: 2, term: 3, after: "6/3", commit: 6));

        node.Receives(new MachineRestored(new LogIndex(5))).Did("applies 6/3");
    }

    [Fact]
    public void A_read_waits_until_the_machine_has_a_state()
    {
        var node = Fed();

        node.Receives(new ReadLocal([new LocalRead(1, LogIndex.Zero, null, TimeSpan.FromSeconds(1))])).DidNothing();
        node.Receives(new SnapshotReceived(First, Snapshot("5/3"))).Effects.OfType<ReadReady>().ShouldBeEmpty();

        node.Receives(new MachineRestored(new LogIndex(5))).Did("read r1 ready at 5");
    }

    static Core Fed(string log = "")
    {
        var node = Core.Follower(term: 3, log: log, commit: 0);
        node.Receives(Piece(2, 3, Snapshot("5/3"), 0, 4)).Effects.OfType<BeginReceiving>().Single().FeedsMachine
            .ShouldBeTrue();
        return node;
    }
}
