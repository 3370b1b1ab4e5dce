using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>A node's part in timers, outbox and feeds. Any node serves readers; only a leader acts.</summary>
internal sealed class NodeActions
{
    const string StopTimer = "actions-stop";
    const string WakeTimer = "wake";

    /// <summary>Anything later waits for a tick, which even a quiescent node gets each second.</summary>
    static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(5);

    static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(1);

    /// <summary>After a batch of so many entries, another append is likely to follow at once.</summary>
    const int BusyBatch = 16;

    readonly NodeContext _context;
    readonly ActiveNode _node;
    readonly MachineTypes _types;
    readonly FeedReaders _readers;
    readonly ActionRequests _requests;

    // Null unless the node leads and has had something to do.
    (TimerFiring Timers, OutboxDelivery Outbox, FeedRetention Feeds)? _leading;
    TimeSpan _wakeAt = TimeSpan.MaxValue;
    TimeSpan _announcesUntil = TimeSpan.MinValue;
    bool _mustLook;
    bool _hasPublished;
    bool _isBusy;
    bool _isStopping;
    LogIndex _applied;
    LogIndex? _stopsAfter;

    public NodeActions(NodeContext context, ActiveNode node, MachineTypes types)
    {
        (_context, _node, _types) = (context, node, types);
        _readers = new FeedReaders(context, node, types.Machine.Actions);
        _requests = new ActionRequests(context, node);
    }

    ActionView View => _context.Machine.Actions;

    TimeSpan Now => _context.Now.Monotonic;

    /// <returns>False if the message is of another kind.</returns>
    public bool Receive(object message, IActorRef sender)
    {
        switch (message)
        {
            case ChangesRequest request:
                _readers.OnRequest(request, sender);
                return true;
            case ActionsRequest request:
                _requests.OnRequest(request, sender);
                return true;
            case ClockRequest:
                sender.Tell(new ClockReply(_context.Id, _context.Now.Utc.UtcTicks));
                return true;
            case ClockReply reply:
                _leading?.Timers.OnClock(reply);
                break;
            case AttemptEnded ended:
                _leading?.Outbox.OnEnded(ended);
                break;
            case AttemptSurvived survived:
                if (_node.State.Role == RaftRole.Leader) _context.SurvivedAttempts.Add(survived.Message);
                break;
            case ReadersWaiting:
                // Long enough for a lost notice. After more, a reader only waits for the next heartbeat.
                _announcesUntil = Now + (5 * FeedReaders.LongestWait);
                break;
            case Wake:
                _wakeAt = TimeSpan.MaxValue;
                break;
            default:
                return false;
        }

        _mustLook = true;
        return true;
    }

    public void OnApplied(ActionView view, ApplyOutput? output = null)
    {
        var before = View;
        _context.Machine.Actions = view;
        if (output is { Orders.IsEmpty: false }) _requests.OnApplied(output.Orders);
        if (!ReferenceEquals(before, view)) _readers.OnChanged();
        _hasPublished |= !ReferenceEquals(before.Feeds, view.Feeds);
        (_isBusy, _applied) = (_node.State.Applied - _applied >= BusyBatch, _node.State.Applied);
        // Also without a change: an obsolete firing has ended, or a new leader has applied its first entry.
        _mustLook |= _leading is not null || !view.IsEmpty;
    }

    public void OnTick()
    {
        _readers.OnTick();
        _isBusy = false;
        _mustLook |= _leading is not null;
    }

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        if (_context.SurvivedAttempts.Count > 0) ReportSurvived();
        if (_stopsAfter is { } last && last <= _node.State.CommitIndex)
        {
            EndDelay();
            _context.Self.Tell(new StopNode { MayTransfer = false }, _context.Self);
        }

        if (!_mustLook || _isStopping || !_node.MayPropose) return;
        _mustLook = false;
        // Otherwise the readers at followers would wait for the next heartbeat.
        if (_hasPublished && !_isBusy && Now < _announcesUntil && _node.State.Applied == _node.State.Log.Last.Index)
        {
            _hasPublished = false;
            _node.Step(AnnounceCommit.Instance);
            if (!_node.MayPropose) return;
        }

        var (timers, outbox, feeds) = _leading ??= (new TimerFiring(_context, _node),
            new OutboxDelivery(_context, _node, _types), new FeedRetention(_context, _node));
        // Each of them may step the core, which may end the leadership. A timer's command may send messages, so it has
        // the same backpressure as a client's.
        var first = View.Outbox.IsFullUnder(_context.Settings) ? TimeSpan.MaxValue : timers.Look(View.Timers);
        var second = _node.MayPropose ? outbox.Look(View.Outbox) : TimeSpan.MaxValue;
        feeds.Look(View.Feeds);
        var next = first < second ? first : second;
        if (!_node.MayPropose || next >= _wakeAt || next - Now > LongestSleep) return;
        _wakeAt = next;
        _context.Timers.SetTimer(WakeTimer, Wake.Instance, next - Now > ShortestSleep ? next - Now : ShortestSleep);
    }

    public void OnLeadershipLost()
    {
        _context.SurvivedAttempts.UnionWith(_leading?.Outbox.CancelAll() ?? []);
        (_leading, _wakeAt) = (null, TimeSpan.MaxValue);
        _context.Timers.CancelTimer(WakeTimer);
        _requests.OnLeadershipLost();
    }

    /// <summary>
    /// A leader that stops without a successor first commits that its attempts did not crash it, and starts no more.
    /// </summary>
    /// <returns>Whether another <see cref="StopNode"/> follows.</returns>
    public bool TryDelayStop()
    {
        if (_stopsAfter is not null) EndDelay();
        _isStopping = true;
        if (_leading is not { } leading || !_node.MayPropose) return false;
        _leading = null;
        _context.SurvivedAttempts.UnionWith(leading.Outbox.CancelAll());
        if (_context.SurvivedAttempts.Count == 0) return false;
        ReportSurvived();
        _stopsAfter = _node.State.Log.Last.Index;
        _context.Timers.SetTimer(
            StopTimer, new StopNode { MayTransfer = false }, _context.Settings.ElectionTimeoutMax, repeat: false);
        return true;
    }

    public void Close()
    {
        OnLeadershipLost();
        _readers.Close();
    }

    void EndDelay()
    {
        _stopsAfter = null;
        _context.Timers.CancelTimer(StopTimer);
    }

    // Sent once: if it is lost, one failover counts as a crash, and a later report clears that too.
    void ReportSurvived()
    {
        if (_node.State is not { Leader: { } leader } state || state.Leadership is { Transfer: not null }) return;
        var (places, settings) = (_context.SurvivedAttempts.ToList(), _context.Settings);
        _context.SurvivedAttempts.Clear();
        if (state.LastMoment.Format < Formats.Containment) return;
        foreach (var place in places)
        {
            if (leader == _context.Id) _node.Propose(new Proposal { Note = new AttemptMarked(place, Begins: false) });
            else _context.Tell(_node.Peers.AddressOf(leader),
                new AttemptSurvived(settings.ClusterId, settings.GroupId, place));
        }
    }

    sealed class Wake : INoSerializationVerificationNeeded
    {
        public static readonly Wake Instance = new();
    }
}
