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

    /// <summary>The stall's length. A failure counts by the clock: a node has no ticks while it recovers.</summary>
    public TimeSpan At(TimeSpan now) => TimeSpan.FromTicks(Math.Max(Volatile.Read(ref _hungFor),
        Volatile.Read(ref _failingSince) is not Never and var since ? now.Ticks - since : 0));

    public void Failed(TimeSpan now)
    {
        // A write that hung until it failed is the same stall.
        if (_failingSince == Never) Volatile.Write(ref _failingSince, now.Ticks - _hungFor);
    }

    public void Recovered() => Volatile.Write(ref _failingSince, Never);

    /// <summary>Measures a hang at each tick. A busy node is always writing, so only progress counts.</summary>
    public void Sample(NodeState state)
    {
        var (now, durable) = (state.Now.Monotonic, state.Log.Durable);
        if (!state.Log.IsWriting && state.TermAndVote.IsVoteDurable) _waiting = null;
        else if (_waiting?.Durable != durable) _waiting = (now, durable);
        Volatile.Write(ref _hungFor, _waiting is { } waiting ? (now - waiting.Since).Ticks : 0);
    }
}
