using static AkkaRaft.Tests.Consensus.Messages;

namespace AkkaRaft.Tests.Consensus;

public sealed class SnapshotRequestTests
{
    static readonly CoreOptions Seldom = new() { TakesSnapshots = true, SnapshotEntries = 1000 };

    [Fact]
    public void One_is_taken_at_once_and_serves_all_who_ask_meanwhile()
    {
        var node = Applied(3);

        node.Receives(Request(1, 3));
        var at = node.Effects.OfType<TakeSnapshot>().ShouldHaveSingleItem().At;
        at.Last.ShouldBe(Entries.Id("3/3"));
        node.Receives(Request(2, 3)).DidNothing();

        var taken = new StoredSnapshot(at, 10, 7);
        node.Receives(new SnapshotStored(taken)).Effects.OfType<SnapshotRequestEnded>().ShouldBe([new(1, taken), new(2, taken)]);
    }

    [Theory]
    [InlineData(16 << 20, 8, 2, 4), InlineData(17 << 20, 1, 2, 4), InlineData(17 << 20, 8, 16, 32)]
    public void A_large_one_postpones_the_next(long length, int maxIntervals, int earliest, int latest)
    {
        var options = Seldom with { SnapshotEntries = 4, SnapshotMaxIntervals = maxIntervals };
        var node = Core.FollowerWithSnapshot(term: 3, log: "1 1 3", snapshot: 3, options: options);
        node.State.Snapshot = node.State.Snapshot! with { Length = length };

        var last = 3;
        while (node.State.Taking is null && ++last < 100)
        {
            node.Receives(Append(from: 2, term: 3, after: $"{last - 1}/3", entries: $"{last}/3", commit: last));
            node.LogDurable(last);
        }

        (last - 3).ShouldBeInRange(earliest, latest);
    }

    [Fact]
    public void A_large_one_is_followed_by_the_next_when_the_log_is_twice_as_large()
    {
        var options = Seldom with { SnapshotEntries = 1 };
        var node = Core.FollowerWithSnapshot(term: 3, log: "1 1 3", snapshot: 3, options: options);
        node.State.Snapshot = node.State.Snapshot! with { Length = 20 << 20 };
        node.Receives(Append(from: 2, term: 3, after: "3/3", entries: "4/3", commit: 4));
        node.LogDurable(4);
        node.State.Taking.ShouldBeNull();

        node.State.BytesSinceSnapshot = 40 << 20;

        node.Waits(50).Effects.OfType<TakeSnapshot>().ShouldHaveSingleItem();
    }

    [Fact]
    public void One_that_is_new_enough_already_is_reported_at_once()
    {
        var node = Core.FollowerWithSnapshot(term: 3, log: "1 1 3", snapshot: 3, options: Seldom);

        node.Receives(Request(1, 3)).Effects.OfType<SnapshotRequestEnded>().ShouldHaveSingleItem().Snapshot.ShouldBe(node.State.Snapshot);

        node.Effects.OfType<TakeSnapshot>().ShouldBeEmpty();
    }

    [Fact]
    public void One_that_is_being_taken_and_too_old_is_waited_for_and_another_one_follows_it()
    {
        var node = Applied(3);
        node.Receives(Request(1, 3));
        var first = new StoredSnapshot(node.Effects.OfType<TakeSnapshot>().Single().At, 10, 7);
        node.Receives(Append(from: 2, term: 3, after: "3/3", entries: "4/3 5/3", commit: 5));
        node.LogDurable(5);

        node.Receives(Request(2, 5)).Effects.OfType<TakeSnapshot>().ShouldBeEmpty();
        node.Receives(new SnapshotStored(first)).Effects.OfType<SnapshotRequestEnded>().ShouldBe([new(1, first)]);
        var second = new StoredSnapshot(node.Waits(50).Effects.OfType<TakeSnapshot>().ShouldHaveSingleItem().At, 12, 8);

        second.Last.ShouldBe(Entries.Id("5/3"));
        node.Receives(new SnapshotStored(second)).Effects.OfType<SnapshotRequestEnded>().ShouldBe([new(2, second)]);
        node.Waits(200).Effects.OfType<TakeSnapshot>().ShouldBeEmpty("nobody asks any more");
    }

    [Fact]
    public void One_that_could_not_be_stored_is_reported_and_another_one_is_taken_for_whoever_asks_again()
    {
        var node = Applied(3);
        node.Receives(Request(1, 3));
        var at = node.Effects.OfType<TakeSnapshot>().Single().At;

        node.Receives(new SnapshotNotStored(at)).Effects.OfType<SnapshotRequestEnded>().ShouldBe([new(1, null)]);

        node.Receives(Request(2, 3)).Effects.OfType<TakeSnapshot>().ShouldHaveSingleItem().At.ShouldBe(at);
    }

    /// <summary>A snapshot must not hold entries that are not durable here (B41).</summary>
    [Fact]
    public void A_leader_whose_own_disk_is_the_slowest_takes_it_when_its_disk_has_it()
    {
        var leader = Core.Leader(term: 3, log: "1 3 3", durable: 1, options: Seldom);
        leader.Receives(Accepted(2, 3, 3), Accepted(3, 3, 3));
        leader.CommitIndex.ShouldBe(3);

        leader.Receives(Request(1, 3)).Effects.OfType<TakeSnapshot>().ShouldBeEmpty();

        leader.LogDurable(3);
        leader.Effects.OfType<TakeSnapshot>().ShouldHaveSingleItem().At.Last.ShouldBe(Entries.Id("3/3"));
    }

    static Core Applied(int entries)
    {
        var node = Core.Follower(term: 3, log: "1 1 3", commit: 0, options: Seldom);
        node.Receives(Append(from: 2, term: 3, after: "3/3", commit: entries));
        node.State.Applied.Value.ShouldBe(entries);
        return node;
    }

    static RequestSnapshot Request(long id, long atLeast) => new(id, new LogIndex(atLeast));
}
