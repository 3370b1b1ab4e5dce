namespace AkkaRaft.Metrics;

/// <summary>
/// How long a node's storage has stored nothing, because it fails (a full disk) or does not answer (a hung one). The
/// node's thread writes, listeners' threads read.
/// </summary>
internal sealed class StorageStall
{
    const long Never = long.MinValue;

    long _failingSince = Never;
    long _hungFor;
    (TimeSpan Since, LogIndex Durable)? _waiting;

    /// <summary>
    /// The stall's length. A hang is sampled at each tick; a failure is measured up to <paramref name="now"/>,
    /// because a recovering node gets no ticks.
    /// </summary>
    public TimeSpan At(TimeSpan now) => TimeSpan.FromTicks(Math.Max(Volatile.Read(ref _hungFor),
        Volatile.Read(ref _failingSince) is not Never and var since ? now.Ticks - since : 0));

    public void Failed(TimeSpan now)
    {
        // A write that hung until it failed is the same stall.
        if (_failingSince == Never) Volatile.Write(ref _failingSince, now.Ticks - _hungFor);
    }

    public void Recovered() => Volatile.Write(ref _failingSince, Never);

    /// <summary>
    /// Called at each tick. A hang is the time for which a write is pending and the durable index does not move: a
    /// pending write alone proves nothing, since a busy node always has one.
    /// </summary>
    public void Sample(NodeState state)
    {
        var (now, durable) = (state.Now.Monotonic, state.Log.Durable);
        if (!state.Log.IsWriting && state.TermAndVote.IsVoteDurable) _waiting = null;
        else if (_waiting?.Durable != durable) _waiting = (now, durable);
        Volatile.Write(ref _hungFor, _waiting is { } waiting ? (now - waiting.Since).Ticks : 0);
    }
}
