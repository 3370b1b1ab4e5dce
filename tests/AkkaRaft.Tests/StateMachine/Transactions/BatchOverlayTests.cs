using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

/// <summary>Each case runs within one batch, and across two of which the first is not applied.</summary>
public sealed class BatchOverlayTests : CodecTest
{
    readonly BareLeader _leader;
    readonly LogIndex _session;
    int _runs;

    public BatchOverlayTests()
    {
        _leader = new BareLeader(new PayloadTypes(ActorSystem));
        _session = _leader.OpenSession();
    }

    public static TheoryData<bool> InOneBatch => [true, false];

    [Theory, MemberData(nameof(InOneBatch))]
    public void A_second_copy_of_a_command_gets_the_first_result(bool inOneBatch)
    {
        var results = Run(inOneBatch, Counted(1), Counted(1));

        results.Select(_leader.Decode).ShouldBe([1, 1]);
        results[1].AppliedAt.ShouldBe(results[0].Entry.Index);
        _leader.Decode(Run(inOneBatch, Counted(1))[0]).ShouldBe(1);
    }

    [Theory, MemberData(nameof(InOneBatch))]
    public void Each_command_runs_once_in_whatever_order_its_copies_come(bool inOneBatch)
    {
        long[] sequences = [3, 4, 7, 1, 7, 5, 4, 1, 6, 7, 2, 3];

        var results = Run(inOneBatch, [.. sequences.Select(sequence => Counted(sequence))]);

        results.Select(_leader.Decode).ShouldBe([1, 2, 3, 4, 3, 5, 2, 4, 6, 3, 7, 1]);
        _runs.ShouldBe(7);
    }

    [Theory, MemberData(nameof(InOneBatch))]
    public void A_command_that_its_client_has_given_up_does_not_overtake_a_later_one(bool inOneBatch)
    {
        Run(inOneBatch, Counted(2, lowest: 2), Counted(1))[1].Verdict.ShouldBe(EntryVerdict.Answered);

        _runs.ShouldBe(1);
    }

    [Theory, MemberData(nameof(InOneBatch))]
    public void A_transaction_is_applied_although_its_session_has_ended_before_it(bool inOneBatch)
    {
        var close = new Proposal { Session = new KeepSession(_session, 1, Closes: true) };

        var results = Run(inOneBatch, close, Counted(1), Counted(1));

        (results[1].Verdict, results[2].Verdict).ShouldBe((EntryVerdict.Done, EntryVerdict.SessionExpired));
        (_leader.Texts[1], _runs).ShouldBe(("1", 1));
    }

    [Fact]
    public void A_session_is_judged_at_the_clock_of_the_batch_and_without_a_change()
    {
        _leader.Evaluate(Counted(5, lowest: 5));
        _leader.Unapplied.Clear();
        Run(true, Counted(1), Counted(1 + BareLeader.Limits.MaxResults)).Select(result => result.Verdict)
            .ShouldBe([EntryVerdict.Done, EntryVerdict.BeyondLimit]);

        _leader.GroupClock = BareLeader.Limits.Timeout;

        Run(true, Counted(2))[0].Verdict.ShouldBe(EntryVerdict.SessionExpired);
        _runs.ShouldBe(2);
    }

    [Theory, InlineData(true, true), InlineData(true, false), InlineData(false, true), InlineData(false, false)]
    public void A_timer_that_a_command_cancels_or_replaces_does_not_fire_behind_it(bool inOneBatch, bool cancels)
    {
        var firing = SetTimer();

        Run(inOneBatch, _leader.Command(() =>
        {
            if (cancels) _leader.Actions.CancelTimer("timer");
            else _leader.Actions.SetTimer("timer", Counting(), isHeld: true);
            return null;
        }), firing);

        (_runs, _leader.State.View.Timers.All.Count).ShouldBe((0, cancels ? 0 : 1));
    }

    [Theory, MemberData(nameof(InOneBatch))]
    public void A_firing_and_its_writes_are_one_entry_and_a_second_firing_does_nothing(bool inOneBatch)
    {
        var firing = SetTimer();
        var before = _leader.State.Applied;

        Run(inOneBatch, firing, firing);

        (_runs, _leader.Texts[1], _leader.State.View.Timers.All.Count).ShouldBe((1, "1", 0));
        (_leader.State.Applied - before).ShouldBe(2);
    }

    [Theory, MemberData(nameof(InOneBatch))]
    public void Only_the_first_outcome_of_a_delivery_runs_a_handler(bool inOneBatch)
    {
        var message = Send();

        Run(inOneBatch, Ended(message, _leader.Encode(Counting()), null), Ended(message, null, "late"));

        _leader.Texts.Values.ShouldBe(["1"]);
        _leader.State.View.Outbox.Rows.Count.ShouldBe(0);
    }

    [Fact]
    public void A_failed_delivery_runs_its_failure_handler_and_keeps_the_message()
    {
        Run(true, Ended(Send(), null, "down"));

        (_leader.Texts[-1], _leader.State.View.Outbox.Failed).ShouldBe(("message: down", 1));
    }

    [Fact]
    public void A_fatal_run_fails_a_command_holds_a_timer_and_keeps_a_message()
    {
        Proposal[] fatal = [Counted(1), SetTimer(), Ended(Send(), _leader.Encode(Counting()), null)];
        _leader.Rules = _leader.Rules with { Withheld = new() { FatalRuns = [.. fatal.Select(HandlerRunId.Of)] } };

        Run(false, fatal).ShouldAllBe(result => result.Failure != null);

        var view = _leader.State.View;
        (_runs, view.Timers.All.Count, view.Timers.ByClock.Count, view.Outbox.Failed).ShouldBe((0, 1, 0, 1));
    }

    [Fact]
    public void A_timer_and_a_message_stay_pending_while_their_run_may_still_return()
    {
        Proposal[] hanging = [SetTimer(), Ended(Send(), _leader.Encode(Counting()), null)];
        _leader.Rules = _leader.Rules with { Withheld = new() { Hanging = [.. hanging.Select(HandlerRunId.Of)] } };
        Run(false, hanging);
        _runs.ShouldBe(0);

        _leader.Rules = _leader.Rules with { Withheld = WithheldRuns.None };
        Run(false, hanging);

        _runs.ShouldBe(2);
    }

    [Fact]
    public void A_batch_ends_after_a_fatal_run_because_the_next_handler_may_end_the_process_too()
    {
        _leader.Rules = _leader.Rules with { Withheld = new() { FatalRuns = [HandlerRunId.Of(Counted(1))] } };

        var batch = _leader.Evaluate(Counted(1), Counted(2));

        (batch.Entries.Count, batch.IsBarrier, _runs).ShouldBe((1, true, 0));
    }

    [Fact]
    public void A_fatal_run_is_not_held_against_the_next_command_of_its_session()
    {
        _leader.Rules = _leader.Rules with { Withheld = new() { FatalRuns = [HandlerRunId.Of(Counted(1))] } };

        Run(false, Counted(1), Counted(2)).Select(result => result.Failure is null).ShouldBe([false, true]);
    }

    [Fact]
    public void A_key_keeps_its_result_if_its_run_is_found_fatal_afterwards()
    {
        var keyed = new Proposal(1, new IdempotentPayload(7, _leader.Encode(Counting())).ToPayload());
        Run(true, keyed);
        _leader.Rules = _leader.Rules with { Withheld = new() { FatalRuns = [HandlerRunId.Of(keyed)] } };

        _leader.Decode(Run(true, keyed).Single()).ShouldBe(1);
    }

    static Proposal Ended(ActionOrdinal message, Payload? result, string? error) =>
        new() { Note = new DeliveryEnded(message, result, error) };

    RunHandler Counting() => _leader.Handler(_ =>
    {
        _leader.Texts[1] = $"{++_runs}";
        return _runs;
    });

    Proposal Counted(long sequence, long lowest = 1) =>
        _leader.Command(Counting()) with { Stamp = new SessionStamp(_session, sequence, lowest) };

    ActionOrdinal Send() => new(_leader.Run(() => _leader.Actions.Send("message", null)).Entry.Index.Value, 0);

    Proposal SetTimer()
    {
        _leader.Run(() =>
        {
            _leader.Actions.SetTimer("timer", Counting(), isHeld: true);
            return null;
        });
        return new Proposal { Note = TimerSection.FiringOf(_leader.State.View.Timers.ByClock.Scan().Single()) };
    }

    List<EntryResult> Run(bool inOneBatch, params Proposal[] proposals)
    {
        foreach (var batch in proposals.Chunk(inOneBatch ? proposals.Length : 1)) _leader.Evaluate(batch);
        return _leader.Commit();
    }
}
