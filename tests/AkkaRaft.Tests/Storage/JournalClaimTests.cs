using AkkaRaft.Tests.Journals;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Storage;

public sealed class JournalClaimTests
{
    static readonly TimeSpan Validity = TimeSpan.FromMilliseconds(600);
    static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    readonly FakeTimeProvider _time = new();
    readonly JournalClaim _claim;

    public JournalClaimTests() => _claim = new JournalClaim(7, Validity, _time) { IsWatched = true };

    [Fact]
    public void A_process_may_send_while_both_journals_were_polled_recently()
    {
        _claim.IsCurrent.ShouldBeFalse();
        Begin(JournalKind.Term);
        _claim.IsCurrent.ShouldBeFalse("the log is not its own yet");
        Begin(JournalKind.Log);
        _claim.IsCurrent.ShouldBeTrue();

        _time.Advance(Validity - Moment);
        _claim.Saw(JournalKind.Log, _claim.Now);
        _claim.IsCurrent.ShouldBeTrue();
        _time.Advance(2 * Moment);
        _claim.IsCurrent.ShouldBeFalse("the end of the term journal was seen too long ago");
        _claim.Saw(JournalKind.Term, _claim.Now);
        _claim.IsCurrent.ShouldBeTrue();
    }

    /// <summary>However late the answer comes.</summary>
    [Fact]
    public void A_poll_counts_from_when_it_began()
    {
        Begin(JournalKind.Term, JournalKind.Log);
        var asked = _claim.Now;
        _time.Advance(Validity + Moment);

        _claim.Saw(JournalKind.Term, asked);
        _claim.Saw(JournalKind.Log, asked);

        _claim.IsCurrent.ShouldBeFalse();
    }

    [Fact]
    public void After_seeing_another_process_it_is_silent_until_it_reclaims_the_journal()
    {
        Begin(JournalKind.Term, JournalKind.Log);

        _claim.End(JournalKind.Log);

        _claim.IsCurrent.ShouldBeFalse();
        Begin(JournalKind.Log);
        _claim.IsCurrent.ShouldBeTrue();
    }

    [Fact]
    public void The_previous_process_may_send_and_store_snapshots_until_it_must_have_seen_the_start_id()
    {
        Begin(JournalKind.Term);
        _claim.PredecessorLease.ShouldBe(Validity, Moment);
        _claim.WaitForSnapshots.ShouldBe(Validity, Moment);
        _time.Advance(Validity / 2);
        Begin(JournalKind.Log);
        _claim.PredecessorLease.ShouldBe(Validity / 2, Moment);

        _time.Advance((Validity / 2) - Moment);
        _claim.Saw(JournalKind.Term, _claim.Now);
        _claim.Saw(JournalKind.Log, _claim.Now);
        _claim.WaitForSnapshots.ShouldBeGreaterThan(TimeSpan.Zero);
        _time.Advance(2 * Moment);

        _claim.PredecessorLease.ShouldBe(TimeSpan.Zero);
        _claim.WaitForSnapshots.ShouldBe(TimeSpan.Zero);
        _time.Advance(Validity);
        _claim.WaitForSnapshots.ShouldBe(_claim.PollInterval, "another process may have begun");
    }

    [Fact]
    public void Empty_journals_need_no_wait_for_a_previous_process()
    {
        _claim.Begin(JournalKind.Term, _claim.Now, isEmpty: true);
        _claim.Begin(JournalKind.Log, _claim.Now, isEmpty: true);

        _claim.PredecessorLease.ShouldBe(TimeSpan.Zero);
        _claim.WaitForSnapshots.ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void A_locked_folder_needs_no_polls()
    {
        var claim = new JournalClaim();

        claim.IsCurrent.ShouldBeTrue();
        claim.PredecessorLease.ShouldBe(TimeSpan.Zero);
        claim.WaitForSnapshots.ShouldBe(TimeSpan.Zero);
    }

    [Theory]
    [InlineData(JournalKind.Term)]
    [InlineData(JournalKind.Log)]
    internal void A_journal_that_holds_less_than_was_confirmed_is_a_loss(JournalKind shorter)
    {
        _claim.Confirm(JournalKind.Term, 5, new TermChanged(new Term(4), null));
        _claim.Confirm(JournalKind.Log, 9,
            new EntriesAppended(EntryId.Zero, [JournalTestKit.Entry(1, 1), JournalTestKit.Entry(2, 4)]));

        Find(JournalKind.Term, shorter == JournalKind.Term ? 4 : 5, term: shorter == JournalKind.Term ? 3 : 4, last: 0);
        Find(JournalKind.Log, shorter == JournalKind.Log ? 8 : 9, term: 0, last: shorter == JournalKind.Log ? 1 : 2);

        _claim.Lost.ShouldBe(new LostRows(new Term(4), new LogIndex(2)));
    }

    /// <summary>A failed write may be stored all the same.</summary>
    [Fact]
    public void A_journal_that_holds_as_much_or_more_has_lost_nothing()
    {
        _claim.Confirm(JournalKind.Log, 9,
            new EntriesAppended(EntryId.Zero, [JournalTestKit.Entry(1, 1), JournalTestKit.Entry(2, 4)]));

        Find(JournalKind.Log, 9, term: 0, last: 2);
        Find(JournalKind.Log, 10, term: 0, last: 1);

        _claim.Lost.ShouldBeNull();
    }

    void Begin(params JournalKind[] journals)
    {
        foreach (var kind in journals) _claim.Begin(kind, _claim.Now, isEmpty: false);
    }

    void Find(JournalKind kind, long number, long term, long last) => _claim.Find(kind, number, kind == JournalKind.Term
        ? new TermJournalRecovered(null, new Term(term), null)
        : new LogJournalRecovered(null,
            [.. Enumerable.Range(1, (int)last).Select(index => JournalTestKit.Entry(index, 1))]));
}
