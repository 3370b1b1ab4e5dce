using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Journals;

/// <summary>The test writes the events of other processes.</summary>
public sealed class JournalFencingTests : JournalTestKit
{
    const ulong Before = 1;
    const ulong This = 2;
    const ulong Other = 3;

    static readonly TimeSpan Validity = TimeSpan.FromMilliseconds(600);
    static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);
    static readonly NodeId Three = NodeId.Parse("3");

    readonly FaultyDisk _disk;
    readonly TestProbe _node;
    readonly FakeTimeProvider _time = new();
    readonly JournalClaim _claim;

    int _others;

    public JournalFencingTests() : this(new FaultyDisk())
    {
    }

    JournalFencingTests(FaultyDisk disk)
        : base(((Akka.Configuration.Config)"akka.test.single-expect-default = 5s").WithFallback(disk.Config))
    {
        _disk = disk;
        _node = CreateTestProbe();
        _claim = ClaimOf(This);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _disk.Dispose();
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_start_writes_its_id_to_a_journal_and_changes_nothing_else(JournalKind kind)
    {
        Fill(Before);

        var recovered = Opened(kind);

        StartIdOf(_disk.Events(IdOf(kind))[^1]).ShouldBe(This);
        var (before, _) = Open(kind, new JournalClaim());
        Describe(before).ShouldBe(Describe(recovered));
        Describe(recovered).ShouldBe(kind == JournalKind.Term ? "term 4, vote 3" : "3/4");
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void An_empty_journal_gets_its_first_start_id_with_its_first_event(JournalKind kind)
    {
        var (_, journal) = Open(kind, _claim);
        _disk.Events(IdOf(kind)).ShouldBeEmpty();

        journal.Tell(kind == JournalKind.Term ? new StoreIdentity(Identity) : new CreateLog(Storage));

        AwaitAssert(() => StartIdOf(_disk.Events(IdOf(kind)).ShouldHaveSingleItem()).ShouldBe(This));
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void Offline_work_puts_its_start_id_only_in_what_it_writes(JournalKind kind)
    {
        Fill(Before);
        var last = _disk.HighestOf(IdOf(kind));
        var (_, journal) = Open(kind, new JournalClaim(This, Validity, _time));
        _disk.HighestOf(IdOf(kind)).ShouldBe(last);

        if (kind == JournalKind.Term) journal.Tell(new PersistTerm(new Term(9), null));
        else journal.Tell(new KeepHistory(7));

        AwaitAssert(() => _disk.HighestOf(IdOf(kind)).ShouldBe(last + 1));
        StartIdOf(_disk.Events(IdOf(kind))[^1]).ShouldBe(This);
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_journal_stops_when_another_process_starts(JournalKind kind)
    {
        Fill(Before);
        var journal = Begun(kind);

        PlantMark(kind, Other);

        ExpectFailure(_node, journal, kind).Cause.ShouldBeOfType<JournalRefusedException>()
            .Message.ShouldContain("another process has started");
        _claim.IsCurrent.ShouldBeFalse();
    }

    [Fact]
    public void A_foreign_event_in_place_of_a_write_in_flight_silences_this_process()
    {
        Fill(Before);
        Begun(JournalKind.Term);
        var journal = Begun(JournalKind.Log);
        _disk.HoldsWrites = true;
        journal.Tell(Append(1, Id(3, 4), Entry(4, 4)));
        var write = _disk.NextWrite();
        PlantMark(JournalKind.Log, Other);

        _time.Advance(Validity * 1.1);
        AwaitLooks(8);
        _claim.IsCurrent.ShouldBeFalse();

        write.Store();
        ExpectFailure(_node, journal, JournalKind.Log);
        Refused(JournalKind.Log).Message.ShouldContain("another process has started");
    }

    [Fact, Slow]
    public void A_confirmed_write_validates_the_poll_that_saw_it()
    {
        Fill(Before);
        Begun(JournalKind.Term);
        var journal = Begun(JournalKind.Log);
        _disk.HoldsWrites = true;
        journal.Tell(Append(1, Id(3, 4), Entry(4, 4)));
        var write = _disk.NextWrite();
        write.StoreSilently();
        _time.Advance(Validity * 1.1);
        AwaitLooks(8);
        _claim.IsCurrent.ShouldBeFalse();

        write.Confirm();

        _node.ExpectWritten<EntriesPersisted>();
        _claim.IsCurrent.ShouldBeTrue();
    }

    /// <summary>A commit may wait for a standby until the plug-in gives up.</summary>
    [Fact]
    public void A_failed_write_that_is_stored_late_is_not_taken_for_another_process()
    {
        Fill(Before);
        var journal = Begun(JournalKind.Log);
        _disk.HoldsWrites = true;
        journal.Tell(Append(1, Id(3, 4), Entry(4, 4)));
        var write = _disk.NextWrite();
        write.Fail("no answer in time");
        ExpectFailure(_node, journal, JournalKind.Log);
        journal = Begun(JournalKind.Log);

        write.StoreSilently();

        ExpectFailure(_node, journal, JournalKind.Log).Cause.ShouldBeOfType<RaftStorageException>();
        Describe(Open(JournalKind.Log, _claim).Found).ShouldBe("4/4");
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_start_id_that_collides_is_retried_and_after_five_times_the_node_is_in_use(JournalKind kind)
    {
        Fill(Before);
        _disk.HoldsWrites = true;
        for (var collision = 1; collision <= JournalClaim.MaxCollisions; collision++)
        {
            var journal = Start(kind, _claim);
            var mark = _disk.NextWrite();
            PlantMark(kind, Other);
            mark.Store();
            ExpectFailure(_node, journal, kind).Cause.ShouldBeOfType<IOException>();
        }

        Refused(kind).Remedy.ShouldContain("in use");
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_start_continues_after_one_collision(JournalKind kind)
    {
        Fill(Before);
        _disk.HoldsWrites = true;
        var journal = Start(kind, _claim);
        var mark = _disk.NextWrite();
        PlantMark(kind, Other);
        mark.Store();
        ExpectFailure(_node, journal, kind);
        _disk.HoldsWrites = false;

        Begun(kind);

        StartIdOf(_disk.Events(IdOf(kind))[^1]).ShouldBe(This);
    }

    [Fact]
    public void Reopened_journals_keep_their_start_id_and_its_time()
    {
        Fill(Before);
        var journals = new[] { Begun(JournalKind.Term), Begun(JournalKind.Log) };
        var events = _disk.HighestOf(LogId) + _disk.HighestOf(TermId);
        _time.Advance(Validity / 2);
        foreach (var journal in journals) FinishAndWait(_node, journal);

        Begun(JournalKind.Term);
        Begun(JournalKind.Log);

        (_disk.HighestOf(LogId) + _disk.HighestOf(TermId)).ShouldBe(events);
        _claim.PredecessorLease.ShouldBe(Validity / 2, Rounding);
        _claim.WaitForSnapshots.ShouldBe(Validity / 2, Rounding);
    }

    /// <summary>The previous process can see a start id only from that time on.</summary>
    [Fact]
    public void A_start_id_that_was_stored_despite_a_failure_counts_from_when_it_was_found()
    {
        Fill(Before);
        _disk.HoldsWrites = true;
        var journal = Start(JournalKind.Term, _claim);
        _disk.NextWrite().StoreButFail("no answer in time");
        ExpectFailure(_node, journal, JournalKind.Term);
        _time.Advance(Validity / 2);

        Begun(JournalKind.Term);

        _claim.WaitForSnapshots.ShouldBe(Validity, Rounding);
    }

    /// <summary>Otherwise the next start would continue without these rows.</summary>
    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_start_id_that_is_lost_with_other_rows_is_a_loss_and_not_a_takeover(JournalKind kind)
    {
        Fill(Before);
        _disk.FailsDeletions = true;   // they would be undone, too
        Begun(JournalKind.Term);
        Begun(JournalKind.Log);
        _disk.Forget(IdOf(kind), _disk.HighestOf(IdOf(kind)));
        _node.FishForMessage(message => message is StorageFailed);
        _claim.IsCurrent.ShouldBeFalse("a leader must ask nobody to take over");

        Begun(kind);

        _claim.Lost.ShouldNotBeNull();
    }

    /// <summary>Release 0.1 writes no start ids.</summary>
    [Fact]
    public void Events_without_a_start_id_are_not_taken_for_our_own()
    {
        Fill(Before);
        FinishAndWait(_node, Begun(JournalKind.Log));
        _disk.Plant(LogId, _disk.HighestOf(LogId) + 1, new EntriesAppended(Id(3, 4), [Entry(4, 4)]), "other");

        Refused(JournalKind.Log).Message.ShouldContain("another process has started");
    }

    JournalClaim ClaimOf(ulong start) => new(start, Validity, _time) { IsWatched = true };

    // Term 4 with a vote for node 3, and three entries.
    void Fill(ulong start)
    {
        _disk.Plant(TermId, 1, new IdentityRecorded(Identity) { Start = start });
        _disk.Plant(TermId, 2, new TermChanged(new Term(4), Three) { Start = start });
        _disk.Plant(LogId, 1, new LogStarted(Storage) { Start = start });
        _disk.Plant(LogId, 2, new EntriesAppended(EntryId.Zero, [Entry(1, 1), Entry(2, 1), Entry(3, 4)]));
    }

    void PlantMark(JournalKind kind, ulong start)
    {
        _disk.Plant(IdOf(kind), _disk.HighestOf(IdOf(kind)) + 1, kind == JournalKind.Term
            ? new TermChanged(new Term(4), Three) { Start = start }
            : new LogCompacted(Storage, EntryId.Zero) { Start = start }, $"other {++_others}");
    }

    IActorRef Start(JournalKind kind, JournalClaim claim)
    {
        var options = _disk.Options with { Claim = claim };
        return kind == JournalKind.Term ? StartTerm(_node, options) : StartLog(_node, options);
    }

    (object Found, IActorRef Journal) Open(JournalKind kind, JournalClaim claim)
    {
        var journal = Start(kind, claim);
        return (_node.FishForMessage(message => message is TermJournalRecovered or LogJournalRecovered), journal);
    }

    object Opened(JournalKind kind) => Open(kind, _claim).Found;

    IActorRef Begun(JournalKind kind) => Open(kind, _claim).Journal;

    JournalRefusedException Refused(JournalKind kind) =>
        ExpectFailure(_node, Start(kind, _claim), kind).Cause.ShouldBeOfType<JournalRefusedException>();

    void AwaitLooks(int more)
    {
        var before = _disk.Polls;
        AwaitCondition(() => _disk.Polls >= before + more, TimeSpan.FromSeconds(20));
    }

    static string IdOf(JournalKind kind) => kind == JournalKind.Term ? TermId : LogId;

    static string Describe(object found) => found switch
    {
        TermJournalRecovered term => $"term {term.Term}, vote {term.VotedFor}",
        LogJournalRecovered log => $"{log.Last}",
        _ => found.ToString()!,
    };

    static ulong StartIdOf(JournalEvent stored) => stored switch
    {
        IdentityRecorded identity => identity.Start,
        TermChanged term => term.Start,
        LogStarted log => log.Start,
        LogCompacted log => log.Start,
        _ => throw new ArgumentOutOfRangeException(nameof(stored), stored, "It bears no mark."),
    };
}
