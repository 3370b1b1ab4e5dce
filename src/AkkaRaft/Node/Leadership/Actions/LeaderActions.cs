using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Node to itself: a timer, a retry or the timeout of a delivery is due.</summary>
internal sealed record ActionsDue : INoSerializationVerificationNeeded
{
    public static readonly ActionsDue Instance = new();
}

/// <summary>Runs the state machine's "actions": it fires timers, delivers outbox messages and trims feeds.</summary>
internal sealed class LeaderActions(NodeContext context, ActiveNode node, LeaderWrites writes, FeedReaders readers,
    SurvivedAttempts survived, TimerFiring timers, OutboxDelivery outbox, FeedRetention feeds)
{
    const string WakeTimer = "wake";

    /// <summary>After a batch of so many entries, another append is likely to follow at once.</summary>
    const int BusyBatch = 16;

    /// <summary>The longest wake timer. Later work waits for a tick, which comes at least each second.</summary>
    static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(5);

    static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(1);

    TimeSpan _wakeAt = TimeSpan.MaxValue;
    bool _mustRun = true;
    bool _isBusy;
    bool _isCanceled;
    LogIndex _applied = node.State.Applied;
    LogIndex _announced;

    // While a stop is delayed: it resumes when all reports are appended, and the log is committed up to this index.
    Action? _resumeStop;
    int _unappendedReports;
    LogIndex _stopsAfter;

    ActionView View => context.Machine.Actions;

    TimeSpan Now => context.Monotonic;

    /// <summary>Makes this turn look for work. Most turns need not.</summary>
    public void Wake() => _mustRun = true;

    public void OnDue()
    {
        _wakeAt = TimeSpan.MaxValue;
        Wake();
    }

    public void OnAttemptEnded(AttemptEnded ended)
    {
        if (!_isCanceled) outbox.OnEnded(ended);
        Wake();
    }

    public void OnApplied()
    {
        _isBusy = node.State.Applied - _applied >= BusyBatch;
        _applied = node.State.Applied;
        // Even if the view is unchanged: an obsolete firing may have ended.
        Wake();
    }

    public void OnTick()
    {
        _isBusy = false;
        Wake();
    }

    public void Advance()
    {
        if (node.Condition.IsSuspect) return;
        AppendSurvived();
        ResumeStopIfCommitted();
        if (!_mustRun || node.IsStopping || node.Condition.IsStandby || !writes.MayPropose) return;
        _mustRun = false;

        // Each of these may step the core, which may end the leadership.
        AnnounceCommits();
        var nextTimer = MayFireTimers ? timers.FireDue(View.Timers) : TimeSpan.MaxValue;
        var nextDelivery = writes.MayPropose ? outbox.Advance(View.Outbox) : TimeSpan.MaxValue;
        feeds.TrimIfDue(View.Feeds);
        if (writes.MayPropose) WakeAt(nextTimer < nextDelivery ? nextTimer : nextDelivery);
    }

    /// <summary>
    /// A leader that stops without a successor starts no more outbox attempts, and first commits that the running ones
    /// did not crash it.
    /// </summary>
    /// <returns>The longest delay; null if the node may stop now.</returns>
    public TimeSpan? DelayStop(Action resume)
    {
        _resumeStop = null;
        if (_isCanceled || !writes.MayPropose) return null;
        CancelDeliveries();
        if (survived.IsEmpty) return null;
        _resumeStop = resume;
        _stopsAfter = node.State.Log.Last.Index;
        AppendSurvived();
        return context.Settings.ElectionTimeoutMax;
    }

    public void End()
    {
        if (!_isCanceled) CancelDeliveries();
        context.Timers.CancelTimer(WakeTimer);
    }

    // A timer's command may send messages, so it has the same backpressure as a client's.
    bool MayFireTimers => writes.MayPropose && !View.Outbox.IsFullUnder(context.Settings);

    // Otherwise the readers and watchers at followers would wait for the next heartbeat.
    void AnnounceCommits()
    {
        if (_announced == node.State.Applied || !readers.AreWaitingAtFollowers) return;
        // The next append brings them the commit index anyway.
        if (_isBusy || node.State.Applied < node.State.Log.Last.Index) return;
        _announced = node.State.Applied;
        node.Step(AnnounceCommit.Instance);
    }

    void WakeAt(TimeSpan time)
    {
        if (time >= _wakeAt || time - Now > LongestSleep) return;
        _wakeAt = time;
        var sleep = time - Now;
        context.Timers.SetTimer(WakeTimer, ActionsDue.Instance, sleep > ShortestSleep ? sleep : ShortestSleep);
    }

    void CancelDeliveries()
    {
        _isCanceled = true;
        foreach (var message in outbox.CancelAll()) survived.Add(message);
    }

    void AppendSurvived()
    {
        if (survived.IsEmpty || !writes.MayPropose) return;
        foreach (var message in survived.TakeAll())
        {
            _unappendedReports++;
            writes.Propose([new AttemptMarked(message, Begins: false)], appended =>
            {
                _unappendedReports--;
                if (appended is { } entry) _stopsAfter = entry.Index;
                else survived.Add(message);
            });
        }
    }

    void ResumeStopIfCommitted()
    {
        if (_resumeStop is not { } resume || _unappendedReports > 0 || node.State.CommitIndex < _stopsAfter) return;
        _resumeStop = null;
        resume();
    }
}
