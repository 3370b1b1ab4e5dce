using AkkaRaft.Journals;
using AkkaRaft.Storage;

namespace AkkaRaft.Model;

/// <summary>TermJournal's first event.</summary>
internal sealed record IdentityRecorded(NodeIdentity Identity) : JournalEvent
{
    /// <summary><see cref="JournalClaim.Start"/></summary>
    public ulong Start { get; init; }
}

internal sealed record TermChanged(Term Term, NodeId? VotedFor) : JournalEvent
{
    /// <summary><see cref="JournalClaim.Start"/></summary>
    public ulong Start { get; init; }

    /// <summary>While this is set, no node runs on these journals: an operator must decide.</summary>
    public LostRows? Lost { get; init; }

    /// <summary>Null before the group uses format 5; from then on the <see cref="VoteFile"/> has a copy.</summary>
    public RepairBasis? Basis { get; init; }

    /// <summary>Counts the changes that have a copy.</summary>
    public long Revision { get; init; }

    public VoteFloor? Floor { get; init; }

    /// <summary>The bootstrap attempts that the node has accepted, oldest first; null for none.</summary>
    public IReadOnlyList<Configuration>? Attempts { get; init; }
}

/// <summary>
/// What a repair needs to know, kept here because it is otherwise only in the log, which may be lost.
/// </summary>
/// <param name="History">The <see cref="Configuration.RecoveryEpoch"/> of the node's data.</param>
/// <param name="IsOnlyVoter">Then no other node can lead, and give it what it has lost.</param>
internal readonly record struct RepairBasis(ulong History, bool IsOnlyVoter);

/// <summary>LogJournal's first event.</summary>
internal sealed record LogStarted(StorageId Storage) : JournalEvent
{
    /// <summary><see cref="JournalClaim.Start"/></summary>
    public ulong Start { get; init; }
}

/// <summary>
/// A snapshot covers the log up to <paramref name="UpTo"/>: earlier events may be deleted, so this one repeats the
/// first.
/// </summary>
internal sealed record LogCompacted(StorageId Storage, EntryId UpTo) : JournalEvent
{
    /// <summary><see cref="Configuration.RecoveryEpoch"/>; null if the log's configurations tell it.</summary>
    public ulong? History { get; init; }

    /// <summary><see cref="JournalClaim.Start"/></summary>
    public ulong Start { get; init; }
}

/// <summary>A snapshot covers <paramref name="Base"/>; earlier events are obsolete.</summary>
internal sealed record LogRestarted(EntryId Base) : JournalEvent;

/// <summary>Replaces all after <paramref name="Previous"/>: truncation and append are one event (B30).</summary>
internal sealed record EntriesAppended(EntryId Previous, IReadOnlyList<LogEntry> Entries) : JournalEvent
{
    /// <summary>The same entries, if the event was read from bytes.</summary>
    public PackedCommands? Packed { get; init; }
}

/// <summary>What a node had confirmed before its database lost rows.</summary>
internal sealed record LostRows(Term Term, LogIndex Last);
