using AkkaRaft.Journals;
using AkkaRaft.Storage;

namespace AkkaRaft.Model;

/// <summary>TermJournal's first event: the node to which the journal belongs.</summary>
internal sealed record IdentityRecorded(NodeIdentity Identity) : JournalEvent
{
    /// <summary>The random start id of the process that wrote this (<see cref="JournalClaim.Start"/>).</summary>
    public ulong Start { get; init; }
}

/// <summary>TermJournal's event: the node's term and vote, and other state that must outlive its log.</summary>
internal sealed record TermChanged(Term Term, NodeId? VotedFor) : JournalEvent
{
    /// <summary>The random start id of the process that wrote this (<see cref="JournalClaim.Start"/>).</summary>
    public ulong Start { get; init; }

    /// <summary>Set if the database has lost rows. No node then runs on it: an operator must decide.</summary>
    public LostRows? Lost { get; init; }

    /// <summary>What a self-repair needs; null before format version 5. If set, the vote file has a copy.</summary>
    public RepairBasis? Basis { get; init; }

    /// <summary>Counts the changes that are copied to the vote file, to tell which of the two is newer.</summary>
    public long Revision { get; init; }

    public VoteFloor? Floor { get; init; }

    /// <summary>The bootstrap attempts that the node has accepted, oldest first; null for none.</summary>
    public IReadOnlyList<Configuration>? Attempts { get; init; }
}

/// <summary>What a repair needs to know. Otherwise it is only in the log, which may be lost.</summary>
/// <param name="History">The <see cref="Configuration.RecoveryEpoch"/> of the node's data.</param>
/// <param name="IsOnlyVoter">Then no other node can lead, and give it what it has lost.</param>
internal readonly record struct RepairBasis(ulong History, bool IsOnlyVoter);

/// <summary>LogJournal's first event: the storage id of the node to which the log belongs.</summary>
internal sealed record LogStarted(StorageId Storage) : JournalEvent
{
    /// <summary>The random start id of the process that wrote this (<see cref="JournalClaim.Start"/>).</summary>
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

    /// <summary>The random start id of the process that wrote this (<see cref="JournalClaim.Start"/>).</summary>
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
