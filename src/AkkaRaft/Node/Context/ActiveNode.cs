namespace AkkaRaft.Node;

/// <summary>Carries out the effects of one step of the core. In a node this is <c>NodeEffects</c>.</summary>
internal interface IEffectExecutor
{
    void Execute(Input input, IReadOnlyList<Effect> effects);
}

/// <summary>
/// Steps the core of a node that takes part in its group, and has its effects executed in order. It lives
/// from the end of a recovery until the node restarts or stops, and contains no rule of Raft.
/// </summary>
internal sealed class ActiveNode(RaftCore core, Func<Instant> clock, IEffectExecutor executor)
{
    readonly Effects _effects = new();
    readonly Queue<Input> _queued = [];
    bool _isStepping;

    public NodeState State { get; } = core.State;

    /// <summary>As of the start of this turn, or of the last applied batch.</summary>
    public NodeCondition Condition { get; set; }

    /// <summary>Whether a clean stop has begun, so that no further work should.</summary>
    public bool IsStopping { get; set; }

    /// <summary>When the recovery ended, by the monotonic clock.</summary>
    public TimeSpan ReadySince { get; } = core.State.Now.Monotonic;

    /// <summary>The durable end of the log when the recovery ended.</summary>
    public LogIndex OpenedWith { get; } = core.State.Log.Durable;

    /// <summary>Whether this node leads, and has applied all that earlier leaders committed (Raft 8).</summary>
    public bool HasAppliedFirstEntry => State.Leadership is { } leader && State.Applied >= leader.FirstIndex;

    /// <summary>Whether the current step starts a leadership transfer, or began during one.</summary>
    public bool WasTransferring { get; private set; }

    /// <summary>The exit that a part has requested, until the node actor takes it.</summary>
    public NodeExit? Exit { get; private set; }

    /// <summary>
    /// Makes the node leave once it has handled the current message. The first request counts, unless it is one after
    /// which the node may run on.
    /// </summary>
    public void RequestExit(NodeExit exit) => Exit = Exit is null or NodeExit.StorageFault ? exit : Exit;

    public NodeExit? TakeExit()
    {
        var exit = Exit;
        Exit = null;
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
        executor.Execute(input, _effects.All);
        _effects.Clear();
    }
}
