namespace AkkaRaft.Consensus;

/// <summary>
/// The time in which a leader may answer reads alone. A follower that gets a round of heartbeats votes for no other
/// node for a minimum election timeout (thesis 6.4.1). So the lease counts from when the round was SENT, on the
/// leader's own monotonic clock, never from an answer (B78).
/// </summary>
internal sealed class LeaderLease
{
    static readonly TimeSpan Grain = TimeSpan.FromMilliseconds(1);

    readonly Queue<(long Round, TimeSpan SentAt)> _sent = [];
    TimeSpan? _newest;
    TimeSpan? _since;

    public bool IsGivenUp { get; private set; }

    public void Sent(long round, TimeSpan now)
    {
        // Rounds within 1 ms share the first one's send time, which only shortens the lease. This bounds the queue.
        if (_newest is { } newest && now - newest < Grain) return;
        _sent.Enqueue((round, now));
        _newest = now;
    }

    /// <summary>A majority has answered all rounds up to here.</summary>
    public void Confirmed(long round)
    {
        while (_sent.TryPeek(out var sent) && sent.Round <= round)
        {
            _sent.Dequeue();
            _since = sent.SentAt;
        }
    }

    public bool Holds(TimeSpan now, TimeSpan duration) => !IsGivenUp && _since is { } since && now - since < duration;

    /// <summary>The quorum has changed, so only later rounds can establish a lease.</summary>
    public void Restart()
    {
        _sent.Clear();
        _newest = null;
        _since = null;
    }

    /// <summary>
    /// Another node may be elected while this leader is alive. This is permanent: a TimeoutNow may arrive long after
    /// its transfer was abandoned (B79).
    /// </summary>
    public void GiveUp() => IsGivenUp = true;
}
