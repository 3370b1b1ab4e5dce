using AkkaRaft.Dispatch;

namespace AkkaRaft.Node;

/// <summary>
/// Owns the node's tick timer. While its group is quiescent (<see cref="Quiescence"/>), the timer is off, and <see
/// cref="HeartbeatActor"/> sends a tick once per second, and when a peer falls silent or wakes.
/// </summary>
internal sealed class QuiescenceDriver(NodeContext context, ActiveNode node, PeerLinks peers)
{
    const string TickTimer = "tick";

    QuiescentNode? _quiescent;
    bool _isAdvertised;
    bool _isTicking;

    public bool IsQuiescent { get; private set; }

    /// <summary>
    /// A process with many groups spends a fifth of its time on their ticks. While it is busy, a node takes one only
    /// when the longest interval that the settings allow has passed.
    /// </summary>
    public bool SkipsTick => !IsQuiescent && WorkerPool.IsBusy
        && context.Now.Monotonic - node.State.LastTick < node.State.Options.LongestTickInterval;

    public void Start()
    {
        _quiescent = context.Options.Heartbeats?.Enter(context.Self, context.Incarnation,
            context.Settings.HeartbeatInterval, node.State.Options.CoalescedTimeout);
        RequestTick();
    }

    /// <summary>Runs before a message is handled, so that all rules see when the peers were last heard.</summary>
    public void ReadHeartbeats()
    {
        if (_quiescent is null || !Quiescence.Listens(node.State)) return;
        var heard = context.Options.Heartbeats!.Watch(_quiescent,
            peers.IncarnationsOf(Quiescence.ReliesOn(node.State)), context.Now.Monotonic);
        foreach (var heartbeat in heard.Peers) peers.OnHeartbeat(heartbeat.Node, heartbeat.Arrival.Latest);
        node.Step(heard);
    }

    /// <summary>Once the node has woken and sends messages, no heartbeat may list it as quiescent.</summary>
    public void OnStepped()
    {
        var state = node.State;
        if (_quiescent is null || !(state.Quiescence.IsAnnounced || _isAdvertised)) return;
        _isAdvertised = state.Quiescence.IsAnnounced;
        context.Options.Heartbeats!.Advertise(_quiescent,
            peers.IncarnationsOf(Quiescence.AnnouncedTo(state)).Select(peer => peer.Address),
            state.Quiescence.IsQuiescent, context.Now.Monotonic);
        IsQuiescent = state.Quiescence.IsQuiescent;
        if (!IsQuiescent) RequestTick();
    }

    /// <summary>Makes the next tick come after the normal interval, even if the node is quiescent.</summary>
    public void RequestTick()
    {
        if (_isTicking) return;
        _isTicking = true;
        context.Timers.SetTimer(TickTimer, Tick.Instance, context.Settings.TickInterval, repeat: true);
    }

    /// <summary>Only a tick stops the timer. Otherwise a node that each read wakes briefly would get none.</summary>
    public void OnTick()
    {
        if (!IsQuiescent || !_isTicking) return;
        _isTicking = false;
        context.Timers.CancelTimer(TickTimer);
    }

    public void Close()
    {
        context.Timers.CancelTimer(TickTimer);
        if (_quiescent is not null) context.Options.Heartbeats!.Leave(_quiescent);
    }
}
