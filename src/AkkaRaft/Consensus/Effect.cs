namespace AkkaRaft.Consensus;

/// <summary>
/// An output of <c>RaftCore</c>, which does no I/O itself. The node carries out effects in order, and "inputs" their
/// results into a later step.
/// </summary>
internal abstract record Effect;

/// <summary>Send the message to a peer. It may be lost, duplicated or reordered.</summary>
internal sealed record Send(NodeId To, RaftMessage Message) : Effect;

/// <summary>Make term and vote durable, then input <see cref="TermPersisted"/> (Raft figure 2).</summary>
internal sealed record PersistTerm(Term Term, NodeId? VotedFor) : Effect;

/// <summary>
/// Store a lower <c>VoteFloor</c>, the log end that a node with lost entries demands of candidates; null ends the
/// repair. Nothing waits for it: the old one is safe too.
/// </summary>
internal sealed record PersistFloor(VoteFloor? Floor) : Effect;

/// <summary>
/// Truncate the stored log after <paramref name="Previous"/> and append <paramref name="Entries"/>, in one record, so
/// that no crash separates the two (B30). Then input <see cref="EntriesPersisted"/>.
/// </summary>
internal sealed record AppendToLog(long WriteId, EntryId Previous, IReadOnlyList<LogEntry> Entries) : Effect
{
    /// <summary>The term of the leader that sent the entries; they may all be of earlier leaders.</summary>
    public Term LeaderTerm { get; init; } = Entries.Count > 0 ? Entries[^1].Term : Previous.Term;
}

/// <summary>Give the entries to the state machine in order, each once; then input <see cref="Applied"/>.</summary>
internal sealed record ApplyCommitted(IReadOnlyList<LogEntry> Entries) : Effect;

/// <summary>
/// Restart the log after <paramref name="Base"/>, which a durable snapshot covers, and discard all stored entries. It
/// is ordered with <see cref="AppendToLog"/>, and also answered by <see cref="EntriesPersisted"/>.
/// </summary>
internal sealed record RestartLog(long WriteId, EntryId Base) : Effect;

/// <summary>The journal may delete entries up to here: a durable snapshot covers them (B61).</summary>
internal sealed record CompactLog(EntryId UpTo) : Effect;

/// <summary>
/// Take a snapshot once the state machine has applied the entries given so far, and store it (Raft 7). Then input
/// <see cref="SnapshotStored"/> or <see cref="SnapshotNotStored"/>.
/// </summary>
internal sealed record TakeSnapshot(SnapshotMeta At) : Effect;

/// <summary>The store may delete all snapshots but those that end here.</summary>
internal sealed record RetainSnapshots(IReadOnlyList<EntryId> Kept) : Effect;

/// <summary>
/// Fill <paramref name="Message"/> with <paramref name="Length"/> bytes of the snapshot, and send it. Length 0 only
/// probes the peer's progress.
/// </summary>
internal sealed record SendSnapshotChunk(NodeId To, InstallSnapshot Message, int Length) : Effect;

/// <summary>Begin to store an incoming snapshot, and discard the chunks of any earlier transfer (B59).</summary>
internal sealed record BeginReceiving(TransferId Transfer, StoredSnapshot Snapshot) : Effect
{
    /// <summary>The leader wants a progress report each time this many bytes are stored.</summary>
    public int ReportEvery { get; init; } = 1;

    /// <summary>
    /// The state machine, which is still empty, restores the snapshot while it arrives. The restore does not complete
    /// before <see cref="SnapshotReceived"/>.
    /// </summary>
    public bool FeedsMachine { get; init; }
}

/// <summary>
/// Store the chunk, then input <see cref="SnapshotChunkStored"/>. <see cref="SnapshotReceived"/> follows when the
/// complete snapshot is verified and durable.
/// </summary>
internal sealed record StoreSnapshotChunk(TransferId Transfer, long Offset, ReadOnlyMemory<byte> Bytes) : Effect;

internal sealed record AbandonReceiving(TransferId Transfer) : Effect;

/// <summary>
/// Restore a durable snapshot once the state machine has applied the entries given so far. Then input
/// <see cref="MachineRestored"/>.
/// </summary>
internal sealed record RestoreMachine(StoredSnapshot Snapshot) : Effect
{
    /// <summary>The restore began while the snapshot was arriving.</summary>
    public bool HasBegun { get; init; }
}

/// <summary>Replace the state machine, which holds a partly restored snapshot, with an empty one.</summary>
internal sealed record RenewMachine : Effect
{
    public static readonly RenewMachine Instance = new();
}

/// <summary>The proposal is in the log. Whether it stays is known once its index is committed.</summary>
internal sealed record ProposalAppended(long ProposalId, EntryId Entry) : Effect;

/// <summary>All proposals of an <see cref="AppendBatch"/> are in the log.</summary>
internal sealed record BatchAppended(AppendBatch Batch) : Effect;

/// <summary>The proposal never was in the log, and never will be.</summary>
internal sealed record ProposalRefused(long ProposalId, RequestRefusal Reason) : Effect;

/// <summary>The state machine has applied all that the read needs: answer it now.</summary>
internal sealed record ReadReady(long ReadId, LogIndex Index) : Effect;

internal sealed record ReadRefused(long ReadId, RequestRefusal Reason) : Effect
{
    /// <summary>The applied index, if the read was refused because it is too low.</summary>
    public LogIndex Applied { get; init; }
}

/// <summary>Answers <see cref="RequestSnapshot"/> with a durable snapshot; null if that failed.</summary>
internal sealed record SnapshotRequestEnded(long RequestId, StoredSnapshot? Snapshot) : Effect;

internal sealed record TransferEnded(long RequestId, TransferOutcome Outcome, NodeId? Target, string Why) : Effect;

/// <summary>Ends a <see cref="ChangeMembership"/>. The index is that of the configuration in force.</summary>
internal sealed record MembershipEnded(long RequestId, MembershipOutcome Outcome, LogIndex Index, string Why) : Effect;

/// <summary>Why the core refused a proposal or a read.</summary>
internal enum RequestRefusal
{
    NotLeader,

    Overloaded,

    /// <summary>No leader was heard for an election timeout.</summary>
    NoLeader,

    NotApplied,

    TooStale,

    Transferring,

    /// <summary>The command would send a message, and the outbox is full.</summary>
    OutboxFull,

    /// <summary>The command would grow the state, and the leader's heap is nearly full.</summary>
    HeapFull,
}

internal sealed record RoleChange(RaftRole From, RaftRole To, Term Term, string Reason) : Effect;

internal sealed record LeaderChange(Term Term, NodeId? Leader) : Effect;
