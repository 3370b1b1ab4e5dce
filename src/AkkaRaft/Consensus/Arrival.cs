namespace AkkaRaft.Consensus;

/// <summary>
/// The interval in which a message arrived. The exact time is unknown: the message may have waited during a process
/// pause, or until the term was durable.
/// </summary>
/// <param name="Earliest">The age of its information is measured from here.</param>
/// <param name="Latest">
/// When the node first saw it. A follower's promise to vote for no other node counts from here, because the message was
/// sent earlier.
/// </param>
internal readonly record struct Arrival(TimeSpan Earliest, TimeSpan Latest);

/// <summary>
/// Recent pauses of the process (GC, VM). A message handled soon after one may have waited since its start (B91).
/// </summary>
/// <param name="wait">An upper bound on the time to drain mailbox and network buffers after a pause.</param>
internal sealed class Pauses(TimeSpan wait)
{
    readonly Queue<(TimeSpan Since, TimeSpan Until)> _recent = [];
    TimeSpan? _newest;

    public void Note(TimeSpan since, TimeSpan now)
    {
        if (_newest == since) return;
        _newest = since;
        _recent.Enqueue((since, now + wait));
    }

    /// <summary>When a message may have arrived. Call it only when the message is first handled.</summary>
    public Arrival Arrival(TimeSpan now)
    {
        while (_recent.TryPeek(out var pause) && pause.Until <= now) _recent.Dequeue();
        return new Arrival(_recent.TryPeek(out var oldest) ? oldest.Since : now, now);
    }
}
