namespace AkkaRaft.Archive;

/// <summary>The chain that a leader writes in one term. Archiver, audit and backup schedule share it.</summary>
/// <param name="folder">The folder of its history.</param>
/// <param name="history">The id of that history.</param>
/// <param name="id">The id in the names of its segments.</param>
/// <param name="term">The leader's term.</param>
/// <param name="first">The first entry that this leader has uploaded, or has found in the chain.</param>
internal sealed class ArchiveChain(string folder, ulong history, string id, Term term, LogIndex first)
{
    long _next = first.Value;
    long _listedEnd;

    public string Folder => folder;

    public ulong History => history;

    public string Id => id;

    public Term Term => term;

    /// <summary>The first entry that it lacks.</summary>
    public LogIndex Next
    {
        get => new(Volatile.Read(ref _next));
        set => Volatile.Write(ref _next, value.Value);
    }

    /// <summary>The highest index that the store lists under this chain's id, whoever has uploaded it.</summary>
    public long ListedEnd
    {
        get => Volatile.Read(ref _listedEnd);
        set => Volatile.Write(ref _listedEnd, value);
    }

    public bool HasSegments { get; init; }

    /// <inheritdoc cref="NodeState.Obsolete" />
    public LogIndex Obsolete { get; set; }

    /// <summary>This leader's latest backup, which the audit should confirm as the base.</summary>
    public BackupName? Candidate { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The latest audit that found no damage; null before the first.</summary>
    public ChainVerdict? Verdict { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why the latest audit has failed; null if it has passed.</summary>
    public string? Trouble { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Set once the audit is sure of damage. The archiver then begins another chain.</summary>
    public ChainDamage? Damage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The index of its base backup; zero if it has none, and null until that was checked.</summary>
    public LogIndex? Base => Verdict is { } verdict ? new LogIndex(verdict.Base?.Index ?? 0) : null;

    /// <summary>The next audit requires all entries from this one on, so retention must keep them.</summary>
    public long RequiredFrom => Verdict?.Base?.Index ?? first.Value;

    /// <summary>Whether it has no base, or the next build may be unable to replay the log from that.</summary>
    public bool NeedsBase => Base is { } known && (known == LogIndex.Zero || known < Obsolete);

    /// <summary>Whether it can be restored. Until its base was checked, it neither has nor needs one.</summary>
    public bool HasBase => Base is not null && !NeedsBase && Damage is null;
}

/// <summary>The result of an audit that found no damage.</summary>
/// <param name="Base">The backup from which the chain's end can be restored; null if there is none.</param>
/// <param name="Candidate">The <see cref="ArchiveChain.Candidate"/> that the audit has tried.</param>
/// <param name="At">The timestamp of the audit's end.</param>
/// <param name="Pause">The time until the next regular audit.</param>
internal sealed record ChainVerdict(BackupName? Base, BackupName? Candidate, long At, TimeSpan Pause);

/// <summary>Why a chain cannot be continued.</summary>
/// <param name="Reason">A sentence for the operator.</param>
/// <param name="IsFork">Whether another copy of the cluster has written to it.</param>
internal sealed record ChainDamage(string Reason, bool IsFork = false)
{
    public static readonly ChainDamage Fork = new("The store has entries that are not in this cluster's log. Either "
        + "the disks were rolled back, or a copy of them writes here too: give such a copy its own Backup:Folder.",
        IsFork: true);
}
