namespace AkkaRaft.StateMachine;

/// <summary>
/// Decides whether a client's request runs or is withdrawn. The node hands requests to its state machine in batches,
/// and must be able to refuse the later ones while a slow handler blocks the machine's thread. Both threads race for
/// this one value, so a request that was refused as "not applied" never runs.
/// </summary>
internal class WorkClaim
{
    const long Waiting = long.MinValue;
    const long Withdrawn = long.MinValue + 1;

    // One of the constants, or the time at which the work began.
    long _state = Waiting;

    /// <summary>When the caller has left, on the node's monotonic clock. The work never begins after that.</summary>
    public TimeSpan ExpiresAt { get; protected init; } = TimeSpan.MaxValue;

    /// <summary>How long a deterministic machine took to apply the command. It is set before the result.</summary>
    public TimeSpan ApplyTime { get; set; }

    /// <summary>Whether the caller of a query has canceled it. Only the node's thread uses it.</summary>
    public bool IsCanceled { get; set; }

    public bool IsWithdrawn => Volatile.Read(ref _state) == Withdrawn;

    public TimeSpan? BeganAt => Volatile.Read(ref _state) is > Withdrawn and var at ? new TimeSpan(at) : null;

    /// <summary>Whether the work may run. Work that has begun once may run again, if its batch was discarded.</summary>
    public bool TryBegin(TimeSpan now) => Decide(now > ExpiresAt ? Withdrawn : now.Ticks) != Withdrawn;

    /// <summary>Whether the work has not begun, and never will.</summary>
    public bool TryWithdraw() => Decide(Withdrawn) == Withdrawn;

    long Decide(long state)
    {
        // The first thread to decide wins, and the other learns its decision.
        var earlier = Interlocked.CompareExchange(ref _state, state, Waiting);
        return earlier == Waiting ? state : earlier;
    }
}
