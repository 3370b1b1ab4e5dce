using AkkaRaft.Dispatch;

namespace AkkaRaft.Node;

/// <summary>
/// While its group rests, a node has no timer of its own (<see cref="Resting"/>): <see cref="PulseActor"/> sends it a
/// tick now and then, and when a peer is silent or awake.
/// </summary>
internal sealed class Quiescence(NodeContext context, ActiveNode node)
{
    const string TickTimer = "tick";

    Sleeper? _sleeper;
    bool _tells;

    public bool Rests { get; private set; }

    /// <summary>
    /// A process with many groups spends a fifth of its time on their ticks. While it is busy, a node takes one only
    /// when the longest interval that the settings allow has passed.
    /// </summary>
    public bool SkipsTick => !Rests && FewThreads.IsBusy
        && context.Now.Monotonic - node.State.LastTick < node.State.Options.LongestTickInterval;

    public void Begin()
    {
        _sleeper = context.Options.Pulses?.Enter(context.Self, context.Incarnation, context.Settings.HeartbeatInterval,
            node.State.Options.PulsePatience);
        StartTicks();
    }

    /// <summary>Before anything else, so that all of it knows how long ago the peers were heard.</summary>
    public void HearPulses()
    {
        if (_sleeper is null || !Resting.Listens(node.State)) return;
        var heard = context.Options.Pulses!.Look(_sleeper, node.Peers.StartsOf(Resting.ReliesOn(node.State)),
            context.Now.Monotonic);
        foreach (var pulse in heard.Peers) node.Peers.HearPulse(pulse.Node, pulse.Arrival.Latest);
        node.Step(heard);
    }

    /// <summary>
    /// Before the effects of a step: no pulse may leave that says that the node rests when it does not any more.
    /// </summary>
    public void TellRest()
    {
        var state = node.State;
        if (_sleeper is null || !(state.Rest.TellsOthers || _tells)) return;
        _tells = state.Rest.TellsOthers;
        context.Options.Pulses!.Tell(_sleeper, node.Peers.StartsOf(Resting.ToldTo(state)).Select(peer => peer.Address),
            state.Rest.IsResting, context.Now.Monotonic);
        if (Rests == state.Rest.IsResting) return;
        Rests = !Rests;
        if (Rests) context.Timers.CancelTimer(TickTimer);
        else StartTicks();
    }

    public void End()
    {
        context.Timers.CancelTimer(TickTimer);
        if (_sleeper is not null) context.Options.Pulses!.Leave(_sleeper);
    }

    void StartTicks() => context.Timers.SetTimer(TickTimer, Tick.Instance, context.Settings.TickInterval, repeat: true);
}
