namespace AkkaRaft.Consensus;

/// <summary>Something that the node must do for the core, in the order of the effects.</summary>
internal abstract record Effect;

/// <summary>The message may be lost, doubled or overtaken.</summary>
internal sealed record Send(NodeId To, RaftMessage Message) : Effect;

/// <summary>Make both durable, then say <see cref="TermPersisted"/> (Raft figure 2).</summary>
internal sealed record PersistTerm(Term Term, NodeId? VotedFor) : Effect;

/// <summary>
/// Store the lower floor; null ends the repair. Nothing waits for that: after a crash the old one is safe too.
/// </summary>
internal sealed record PersistFloor(VoteFloor? Floor) : Effect;

/// <summary>
/// Make the log durable as what is stored up to <paramref name="Previous"/>, then <paramref name="Entries"/>, then
/// nothing: one record, so that no crash comes between cutting and writing (B30). Then say
/// <see cref="EntriesPersisted"/>.
/// </summary>
internal sealed record AppendToLog(long WriteId, EntryId Previous, IReadOnlyList<LogEntry> Entries) : Effect
{
    /// <summary>The term of the leader that sent the entries; they may all be of earlier leaders.</summary>
    public Term LeaderTerm { get; init; } = Entries.Count > 0 ? Entries[^1].Term : Previous.Term;
}

/// <summary>Give the entries to the state machine in order, each once; then say <see cref="Applied"/>.</summary>
internal sealed record ApplyCommitted(IReadOnlyList<LogEntry> Entries) : Effect;

/// <summary>
/// Begin the log anew after <paramref name="Base"/>, which a durable snapshot covers; nothing stored before counts. The
/// LogJournal gets this in line with <see cref="AppendToLog"/>, and also says <see cref="EntriesPersisted"/>.
/// </summary>
internal sealed record RestartLog(long WriteId, EntryId Base) : Effect;

/// <summary>The journal may delete entries up to here: a durable snapshot covers them (B61).</summary>
internal sealed record CompactLog(EntryId UpTo) : Effect;

/// <summary>
/// Take a snapshot after all that the state machine was given so far, and store it (Raft 7). Then say
/// <see cref="SnapshotStored"/> or <see cref="SnapshotNotStored"/>.
/// </summary>
internal sealed record TakeSnapshot(SnapshotMeta At) : Effect;

/// <summary>The store may delete all snapshots but those that end here.</summary>
internal sealed record RetainSnapshots(IReadOnlyList<EntryId> Kept) : Effect;

/// <summary>
/// Fill <paramref name="Message"/> with so many bytes of the snapshot, and send it. With length 0 it only asks how far
/// the peer is.
/// </summary>
internal sealed record SendSnapshotChunk(NodeId To, InstallSnapshot Message, int Length) : Effect;

/// <summary>Chunks of an earlier transfer are void (B59).</summary>
internal sealed record BeginReceiving(TransferId Transfer, StoredSnapshot Snapshot) : Effect
{
    /// <summary>After so many bytes the leader wants to know how far this node is.</summary>
    public int ReportEvery { get; init; } = 1;

    /// <summary>
    /// The state machine, which was given nothing yet, is to take the snapshot in while it comes. It has not done so
    /// before <see cref="SnapshotReceived"/> is said.
    /// </summary>
    public bool FeedsMachine { get; init; }
}

/// <summary>
/// Then say <see cref="SnapshotChunkStored"/>, and <see cref="SnapshotReceived"/> when the whole is checked and
/// durable.
/// </summary>
internal sealed record StoreSnapshotChunk(TransferId Transfer, long Offset, ReadOnlyMemory<byte> Bytes) : Effect;

internal sealed record AbandonReceiving(TransferId Transfer) : Effect;

/// <summary>
/// Restore a durable snapshot after all that the state machine was given so far. Then say
/// <see cref="MachineRestored"/>.
/// </summary>
internal sealed record RestoreMachine(StoredSnapshot Snapshot) : Effect
{
    /// <summary>It does so since the snapshot began to come.</summary>
    public bool HasBegun { get; init; }
}

/// <summary>
/// What the state machine has taken in of a snapshot is void: another one, which was given nothing, takes its place.
/// </summary>
internal sealed record RenewMachine : Effect
{
    public static readonly RenewMachine Instance = new();
}

/// <summary>Whether the proposal stays in the log is known when an entry is committed at its index.</summary>
internal sealed record ProposalAppended(long ProposalId, EntryId Entry) : Effect;

/// <summary>The proposal never was in the log, and never will be.</summary>
internal sealed record ProposalRefused(long ProposalId, RequestRefusal Reason) : Effect;

/// <summary>The state machine has applied all that the read needs: answer it now.</summary>
internal sealed record ReadReady(long ReadId, LogIndex Index) : Effect;

internal sealed record ReadRefused(long ReadId, RequestRefusal Reason) : Effect
{
    /// <summary>How far the state machine was, if that is the reason.</summary>
    public LogIndex Applied { get; init; }
}

/// <summary>The snapshot is durable and covers what was wanted; null if it could not be taken or stored.</summary>
internal sealed record SnapshotRequestEnded(long RequestId, StoredSnapshot? Snapshot) : Effect;

internal sealed record TransferEnded(long RequestId, TransferOutcome Outcome, NodeId? Target, string Why) : Effect;

/// <summary>Ends a <see cref="ChangeMembership"/>. The index is that of the configuration in force.</summary>
internal sealed record MembershipEnded(long RequestId, MembershipOutcome Outcome, LogIndex Index, string Why) : Effect;

internal enum RequestRefusal
{
    NotLeader,

    Overloaded,

    /// <summary>No leader was heard for an election timeout.</summary>
    NoLeader,

    NotApplied,

    TooStale,

    Transferring,
}

internal sealed record TellRole(RaftRole From, RaftRole To, Term Term, string Reason) : Effect;

internal sealed record TellLeader(Term Term, NodeId? Leader) : Effect;
