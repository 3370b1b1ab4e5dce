namespace AkkaRaft.Consensus;

/// <summary>
/// The interval in which a message arrived. It may have waited since then, during a process pause or for a durable
/// term.
/// </summary>
/// <param name="Earliest">The age of its information is measured from here.</param>
/// <param name="Latest">
/// When the node first saw it. Vote promises are measured from here, because it was sent earlier.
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

    /// <summary>Only for a message that is handled for the first time.</summary>
    public Arrival Arrival(TimeSpan now)
    {
        while (_recent.TryPeek(out var pause) && pause.Until <= now) _recent.Dequeue();
        return new Arrival(_recent.TryPeek(out var oldest) ? oldest.Since : now, now);
    }
}
