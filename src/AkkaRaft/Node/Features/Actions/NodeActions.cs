using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Runs the state machine's "actions": timers, the outbox and change feeds. Any node serves feed readers; only a leader
/// fires timers, delivers messages and trims feeds.
/// </summary>
internal sealed class NodeActions(NodeContext context, ActiveNode node, ProposalQueue proposals, PeerLinks peers,
    LeaderHints hints, GroupUpgrades upgrades, MachineTypes types, FatalHandlers fatal, MajorityClock clock,
    SortedSet<ActionOrdinal> survivedAttempts) : INodeFeature
{
    const string WakeTimer = "wake";

    /// <summary>The longest wake timer. Later work waits for a tick, which comes at least each second.</summary>
    static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(5);

    static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(1);

    /// <summary>After a batch of so many entries, another append is likely to follow at once.</summary>
    const int BusyBatch = 16;

    readonly FeedReaders _readers = new(context, node, peers, types.Machine.Actions);
    readonly ActionRequests _requests = new(context, node, proposals, hints);

    // The leader's workers. Null unless the node leads and has had something to do.
    (TimerFiring Timers, OutboxDelivery Outbox, FeedRetention Feeds)? _leading;
    TimeSpan _wakeAt = TimeSpan.MaxValue;
    TimeSpan _announcesUntil = TimeSpan.MinValue;
    bool _mustRun;
    bool _hasPublished;
    bool _isBusy;
    bool _isStopping;
    LogIndex _applied;

    // While a stop is delayed: it resumes when all reports are appended, and the log is committed up to this index.
    Action? _resumeStop;
    int _unappendedReports;
    LogIndex _stopsAfter;

    ActionView View => context.Machine.Actions;

    TimeSpan Now => context.Now.Monotonic;

    public bool OnMessage(object message, IActorRef sender)
    {
        switch (message)
        {
            case ChangesRequest request:
                _readers.OnRequest(request, sender);
                return true;
            case ActionsRequest request:
                _requests.OnRequest(request, sender);
                return true;
            case ClockRequest request:
                context.Bundler.TellNow(sender, new ClockReply(context.Id, context.Now.Utc.UtcTicks, request.AskedAt),
                    context.Self);
                return true;
            case ClockReply reply:
                clock.OnReply(reply);
                break;
            case AttemptEnded ended:
                _leading?.Outbox.OnEnded(ended);
                break;
            case AttemptSurvived survived:
                if (node.State.Role == RaftRole.Leader) survivedAttempts.Add(survived.Message);
                break;
            case ReadersWaiting:
                // Long enough to survive a lost notice. If more are lost, a reader only waits for the next heartbeat.
                _announcesUntil = Now + (5 * FeedProtocol.LongestWait);
                break;
            case Wake:
                _wakeAt = TimeSpan.MaxValue;
                break;
            default:
                return false;
        }

        _mustRun = true;
        return true;
    }

    public void OnApplied(EntriesApplied applied) => OnViewChanged(applied.Actions, applied.Output);

    public void OnRestored(SnapshotRestored restored) => OnViewChanged(restored.Actions, null);

    void OnViewChanged(ActionView view, ApplyOutput? output)
    {
        var before = View;
        context.Machine.Actions = view;
        if (output is { Orders.IsEmpty: false }) _requests.OnApplied(output.Orders);
        if (!ReferenceEquals(before, view)) _readers.OnChanged();
        _hasPublished |= !ReferenceEquals(before.Feeds, view.Feeds);
        (_isBusy, _applied) = (node.State.Applied - _applied >= BusyBatch, node.State.Applied);
        // Run even if the view is unchanged: an obsolete firing may have ended, or a new leader applied its first
        // entry.
        _mustRun |= _leading is not null || !view.IsEmpty;
    }

    public void OnTick()
    {
        _readers.OnTick();
        _isBusy = false;
        _mustRun |= _leading is not null;
    }

    public void AfterMessage()
    {
        if (node.State.IsStateSuspect) return;
        if (survivedAttempts.Count > 0) ReportSurvived();
        if (_resumeStop is { } resume && _unappendedReports == 0 && _stopsAfter <= node.State.CommitIndex)
        {
            _resumeStop = null;
            resume();
        }

        if (!_mustRun || _isStopping || !proposals.MayPropose || context.Machine.Fitness.IsStandby) return;
        _mustRun = false;
        // Otherwise the readers at followers would wait for the next heartbeat.
        if (_hasPublished && !_isBusy && Now < _announcesUntil && node.State.Applied == node.State.Log.Last.Index)
        {
            _hasPublished = false;
            node.Step(AnnounceCommit.Instance);
            if (!proposals.MayPropose) return;
        }

        var (timers, outbox, feeds) = _leading ??= (new TimerFiring(context, node, proposals, clock, fatal),
            new OutboxDelivery(context, node, proposals, upgrades, types, fatal),
            new FeedRetention(context, node, proposals));
        // Each of them may step the core, which may end the leadership. A timer's command may send messages, so it has
        // the same backpressure as a client's.
        var first = View.Outbox.IsFullUnder(context.Settings) ? TimeSpan.MaxValue : timers.FireDue(View.Timers);
        var second = proposals.MayPropose ? outbox.Advance(View.Outbox) : TimeSpan.MaxValue;
        feeds.TrimIfDue(View.Feeds);
        var next = first < second ? first : second;
        if (!proposals.MayPropose || next >= _wakeAt || next - Now > LongestSleep) return;
        _wakeAt = next;
        context.Timers.SetTimer(WakeTimer, Wake.Instance, next - Now > ShortestSleep ? next - Now : ShortestSleep);
    }

    public void OnLeadershipLost(string why)
    {
        survivedAttempts.UnionWith(_leading?.Outbox.CancelAll() ?? []);
        (_leading, _wakeAt) = (null, TimeSpan.MaxValue);
        context.Timers.CancelTimer(WakeTimer);
        clock.Forget();
        _requests.OnLeadershipLost();
    }

    /// <summary>
    /// A leader that stops without a successor starts no more outbox attempts, and first commits that the running ones
    /// did not crash it.
    /// </summary>
    public TimeSpan? DelayStop(Action resume)
    {
        (_resumeStop, _isStopping) = (null, true);
        if (_leading is not { } leading || !proposals.MayPropose) return null;
        _leading = null;
        survivedAttempts.UnionWith(leading.Outbox.CancelAll());
        if (survivedAttempts.Count == 0) return null;
        (_resumeStop, _stopsAfter) = (resume, node.State.Log.Last.Index);
        ReportSurvived();
        return context.Settings.ElectionTimeoutMax;
    }

    public void Close(string why) => _readers.Close();

    // Sent once: if it is lost, one failover counts as a crash, and a later report clears that too.
    void ReportSurvived()
    {
        if (node.State is not { Leader: { } leader } state || state.Leadership is { Transfer: not null }) return;
        var messages = survivedAttempts.ToList();
        survivedAttempts.Clear();
        foreach (var message in messages)
        {
            if (leader == context.Id) AppendSurvived(message);
            else context.Tell(peers.AddressOf(leader),
                new AttemptSurvived(context.Settings.ClusterId, context.Settings.GroupId, message));
        }
    }

    void AppendSurvived(ActionOrdinal message)
    {
        _unappendedReports++;
        proposals.Propose([new AttemptMarked(message, Begins: false)], appended =>
        {
            _unappendedReports--;
            if (appended is { } entry) _stopsAfter = entry.Index;
            else survivedAttempts.Add(message);
        });
    }

    sealed class Wake : INoSerializationVerificationNeeded
    {
        public static readonly Wake Instance = new();
    }
}
