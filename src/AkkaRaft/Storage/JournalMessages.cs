using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Node to journal: persist an effect of the Raft core. Answered by <see cref="Written"/>.</summary>
internal sealed record Write(Effect Effect) : INoSerializationVerificationNeeded;

/// <summary>Journal to node: the core's next input, and the event that it confirms.</summary>
internal sealed record Written(Input Input, AppendToLog? Event = null) : INoSerializationVerificationNeeded;

internal enum JournalKind
{
    /// <summary>The journal of the node's identity, term and vote.</summary>
    Term,

    Log,

    /// <summary>The snapshot store, whose failures are handled like a journal's.</summary>
    Snapshots,
}

/// <summary>TermJournal to node: the state that the replay found. An empty journal has term 0.</summary>
internal sealed record TermJournalRecovered(NodeIdentity? Identity, Term Term, NodeId? VotedFor)
    : INoSerializationVerificationNeeded
{
    /// <summary>Confirmed data that the journals lost.</summary>
    public LostRows? Lost { get; init; }

    /// <summary>What a repair needs to know if the log is lost; null if the node cannot repair itself.</summary>
    public RepairBasis? Basis { get; init; }

    public VoteFloor? Floor { get; init; }

    /// <inheritdoc cref="TermChanged.Attempts" />
    public IReadOnlyList<Configuration>? Attempts { get; init; }

    /// <summary>Only one copy has this state: the node must not act on it before <see cref="RewriteTerm" />.</summary>
    public bool HasOneCopy { get; init; }

    /// <summary>The other copy's fault; null if only a crash came between the two writes.</summary>
    public NodeFault? Fault { get; init; }

    /// <summary>The WAL looks intact but is older than the vote file, so it lacks entries too.</summary>
    public bool IsLogOutdated { get; init; }
}

/// <summary>
/// Node to TermJournal: record a loss, or with null accept it. Answered by <see cref="LossStored" />.
/// </summary>
internal sealed record StoreLoss(LostRows? Lost) : INoSerializationVerificationNeeded;

internal sealed record LossStored(LostRows? Lost) : INoSerializationVerificationNeeded;

/// <summary>Node to TermJournal: store the bootstrap attempts that the node has accepted.</summary>
internal sealed record StoreAttempts(IReadOnlyList<Configuration> Attempts) : INoSerializationVerificationNeeded;

internal sealed record AttemptsStored(int Count) : INoSerializationVerificationNeeded;

/// <summary>Node to TermJournal; answered by <see cref="IdentityStored"/>.</summary>
internal sealed record StoreIdentity(NodeIdentity Identity) : INoSerializationVerificationNeeded;

internal sealed record IdentityStored(NodeIdentity Identity) : INoSerializationVerificationNeeded;

/// <summary>LogJournal to node: the entries after <see cref="Base"/>. An empty journal has no storage id.</summary>
internal sealed record LogJournalRecovered(StorageId? Storage, IReadOnlyList<LogEntry> Entries)
    : INoSerializationVerificationNeeded
{
    /// <summary>The last entry that a snapshot covers.</summary>
    public EntryId Base { get; init; } = EntryId.Zero;

    /// <summary>The recovery epoch that <see cref="KeepHistory"/> stored, if any.</summary>
    public ulong? History { get; init; }

    /// <summary>Corruption that the replay found. If set, the entries are only those before it.</summary>
    public NodeFault? Fault { get; init; }

    /// <summary>With a <see cref="Fault"/>: where the intact log ended; null if that is not known.</summary>
    public EntryId? LostLast { get; init; }

    public EntryId Last => Entries is [.., var last] ? last.Id : Base;
}

/// <summary>
/// Node to LogJournal: store the recovery epoch, a fencing number that changes with a forced recovery or a restore.
/// Answered by <c>HistoryKept</c>.
/// </summary>
internal sealed record KeepHistory(ulong History) : INoSerializationVerificationNeeded;

internal sealed record HistoryKept(ulong History) : INoSerializationVerificationNeeded;

/// <summary>Node to LogJournal: begin a log for this storage id. Answered by <see cref="LogCreated"/>.</summary>
internal sealed record CreateLog(StorageId Storage) : INoSerializationVerificationNeeded;

internal sealed record LogCreated(StorageId Storage) : INoSerializationVerificationNeeded;

/// <summary>
/// Journal to node: the journal stops. A failed write may still be on disk, so the node must replay its journals.
/// </summary>
internal sealed record StorageFailed(JournalKind Journal, string What, Exception Cause)
    : INoSerializationVerificationNeeded
{
    public NodeFault Fault => NodeFault.Of(Journal, $"{Journal} journal: {What}", Cause);
}

/// <summary>LogJournal to node: a deletion failed, so old events use disk space until the next one.</summary>
internal sealed record CompactionFailed(long ToSequenceNr, Exception Cause) : INoSerializationVerificationNeeded;

/// <summary>Node to journal: finish the current write, drop the queue, and stop.</summary>
internal sealed record FinishJournal : INoSerializationVerificationNeeded
{
    public static readonly FinishJournal Instance = new();
}
