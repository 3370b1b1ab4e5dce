namespace AkkaRaft.Consensus;

/// <summary>
/// Keeps the entries that the log archive lacks from being compacted. Every node does so, because any may be the next
/// leader, which must continue the archive. No safety rule of Raft depends on it: an entry that is compacted too early
/// leaves a gap in the archive, which then continues from a new backup.
/// </summary>
internal sealed class ArchiveHold
{
    /// <summary>How long obsolete entries, which no peer should replay, wait for the archive.</summary>
    static readonly TimeSpan ObsoleteDelay = TimeSpan.FromSeconds(10);

    TimeSpan? _obsoleteSince;

    /// <summary>The last archived entry, or zero if unknown. It stays too: a new leader compares it.</summary>
    public LogIndex Last { get; set; }

    /// <summary><see cref="NodeState.Obsolete"/> has risen.</summary>
    public void OnObsolete(TimeSpan now) => _obsoleteSince = now;

    /// <summary>Whether obsolete entries still wait for the archive.</summary>
    public bool DelaysObsolete(NodeState node) =>
        node.Options.ArchiveBytes > 0 && node.Now.Monotonic - _obsoleteSince < ObsoleteDelay;

    /// <summary>How far the log may be compacted.</summary>
    /// <param name="node">The node.</param>
    /// <param name="wanted">How far it would be without an archive.</param>
    /// <param name="leaving">The lowest index after which at most so many bytes precede the snapshot.</param>
    public LogIndex Limit(NodeState node, LogIndex wanted, Func<double, LogIndex> leaving)
    {
        var held = Last > node.Log.Base.Index ? Last.Previous : node.Log.Base.Index;
        // The log is in memory. Once it has a gap, the rest is of no use to the archive.
        if (wanted <= held || leaving(node.Options.ArchiveBytes) > held) return wanted;
        return DelaysObsolete(node) ? held : LogIndex.Max(held, node.Obsolete);
    }
}
