namespace AkkaRaft.Archive;

/// <summary>The chain that a leader writes in one term. The archiver and the backup schedule share it.</summary>
internal sealed class ArchiveChain(string folder, string id, Term term)
{
    long _base = -1;

    public string Folder => folder;

    public string Id => id;

    public Term Term => term;

    /// <summary>The first entry that it lacks.</summary>
    public LogIndex Next { get; set; }

    public bool HasSegments { get; init; }

    /// <inheritdoc cref="NodeState.Obsolete" />
    public LogIndex Obsolete { get; set; }

    /// <summary>The index of its newest base backup; zero if it has none, and null until that was checked.</summary>
    public LogIndex? Base
    {
        get => Volatile.Read(ref _base) is >= 0 and var index ? new LogIndex(index) : null;
        set => Volatile.Write(ref _base, value?.Value ?? -1);
    }

    /// <summary>Whether it has no base, or the next build may be unable to replay the log from that.</summary>
    public bool NeedsBase => Base is { } known && (known == LogIndex.Zero || known < Obsolete);

    /// <summary>Whether it can be restored. Until its base was checked, it neither has nor needs one.</summary>
    public bool HasBase => Base is not null && !NeedsBase;
}
