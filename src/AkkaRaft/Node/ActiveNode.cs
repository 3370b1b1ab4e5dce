namespace AkkaRaft.Node;

/// <summary>
/// Steps the core of a node that takes part in its group, and has the features execute the effects in order. It lives
/// from the end of a recovery until the node restarts or stops, and contains no rule of Raft.
/// </summary>
internal sealed class ActiveNode(RaftCore core, Func<Instant> clock, FeatureSet features)
{
    readonly Effects _effects = new();
    readonly Queue<Input> _queued = [];
    bool _isStepping;

    public NodeState State { get; } = core.State;

    /// <summary>When the recovery ended, by the monotonic clock.</summary>
    public TimeSpan ReadySince { get; } = core.State.Now.Monotonic;

    /// <summary>The durable end of the log when the recovery ended.</summary>
    public LogIndex OpenedWith { get; } = core.State.Log.Durable;

    /// <summary>Whether this node leads, and has applied all that earlier leaders committed (Raft 8).</summary>
    public bool HasAppliedFirstEntry => State.Leadership is { } leader && State.Applied >= leader.FirstIndex;

    /// <summary>Whether the current step starts a leadership transfer, or began during one.</summary>
    public bool WasTransferring { get; private set; }

    /// <summary>The exit that a feature has requested, until the node actor takes it.</summary>
    public NodeExit? Exit { get; private set; }

    /// <summary>
    /// Makes the node leave once it has handled the current message. The first request counts, unless it is one after
    /// which the node may run on.
    /// </summary>
    public void RequestExit(NodeExit exit) => Exit = Exit is null or NodeExit.StorageFault ? exit : Exit;

    public NodeExit? TakeExit()
    {
        (var exit, Exit) = (Exit, null);
        return exit;
    }

    /// <summary>
    /// Passes an input to the core. Outside a step, its effects have been executed on return. Inside a step, it is
    /// queued until all effects of that step have been executed, so effects never interleave.
    /// </summary>
    public void Step(Input input)
    {
        if (_isStepping)
        {
            _queued.Enqueue(input);
            return;
        }

        // An exception leaves the flag set, and stops the node: the core must not run on after a partial step.
        _isStepping = true;
        Run(input);
        while (_queued.TryDequeue(out var next)) Run(next);
        _isStepping = false;
    }

    void Run(Input input)
    {
        WasTransferring = input is TransferLeadership || State.Leadership is { Transfer: not null };
        core.Step(clock(), input, _effects);
        features.BeforeEffects(input, _effects.All);
        foreach (var effect in _effects.All)
        {
            features.OnEffect(effect);
            if (effect is RoleChange { From: RaftRole.Leader, To: not RaftRole.Leader } steppedDown)
                features.OnLeadershipLost(steppedDown.Reason);
        }

        _effects.Clear();
        features.AfterEffects();
    }
}
