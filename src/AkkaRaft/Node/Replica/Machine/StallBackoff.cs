namespace AkkaRaft.Node;

/// <summary>
/// How long a leader tolerates a stall before it gives up its leadership. A slow query is slow each time, so the limit
/// grows with each stall that has cost an election.
/// </summary>
internal sealed class StallBackoff(TimeSpan stallTimeout)
{
    static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);
    static readonly TimeSpan ResetAfter = TimeSpan.FromHours(1);

    TimeSpan _lastStall;

    public TimeSpan Limit { get; private set; } = 2 * stallTimeout;

    /// <summary>The machine has made progress, after it had made none for this long.</summary>
    public void OnResumed(TimeSpan stalledFor, bool hasCostElection, TimeSpan now)
    {
        if (stalledFor >= stallTimeout) _lastStall = now;
        if (now - _lastStall > ResetAfter) Limit = 2 * stallTimeout;
        if (hasCostElection && 2 * stalledFor <= Longest) Limit = 2 * stalledFor;
    }
}
