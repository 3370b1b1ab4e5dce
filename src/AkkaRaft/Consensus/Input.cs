namespace AkkaRaft.Consensus;

/// <summary>The time of a step of the core. Monotonic time measures timeouts; UTC stamps entries.</summary>
internal readonly record struct Instant(TimeSpan Monotonic, DateTimeOffset Utc);

/// <summary>What <see cref="RaftCore.Step"/> handles: a message, a tick, a request or an I/O result.</summary>
internal abstract record Input;

internal sealed record Tick : Input
{
    public static readonly Tick Instance = new();
}

internal sealed record TermPersisted(Term Term, NodeId? VotedFor) : Input;

/// <summary>The LogJournal has made a write durable that ends here, and all writes before it.</summary>
internal sealed record EntriesPersisted(long WriteId, EntryId Last) : Input;

/// <summary>The leader appends the commands in this order, as one batch.</summary>
internal sealed record Propose(IReadOnlyList<Proposal> Proposals) : Input;

/// <summary>The leader sets <see cref="LeaderState.Evaluating"/> for its next batch of transactions.</summary>
internal sealed record PrepareBatch : Input
{
    public static readonly PrepareBatch Instance = new();
}

/// <summary>
/// The leader appends all of these, with <see cref="BatchAppended"/>, if its log still ends where they were evaluated.
/// Otherwise it appends none.
/// </summary>
internal sealed record AppendBatch(BatchBasis Basis, IReadOnlyList<Proposal> Proposals) : Input;

/// <summary>The first entry and the clocks for which a batch of transactions is evaluated.</summary>
internal sealed record BatchBasis(EntryId First, DateTimeOffset Time, LogMoment Moment)
{
    public EntryId IdAt(int offset) => First with { Index = First.Index + offset };
}

/// <summary>
/// An entry to append: a command, or else whichever property is set. The resulting effect repeats the id.
/// </summary>
internal readonly record struct Proposal(long ProposalId, Payload? Command)
{
    public SessionStamp? Stamp { get; init; }

    /// <summary>Whether the command waits for its predecessor in the session.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whose idempotency key the command has. Only the leader's evaluation reads it.</summary>
    public ulong KeyOwner { get; init; }

    public SessionRequest? Session { get; init; }

    public Capabilities? Agreement { get; init; }

    public MachineNote? Note { get; init; }
}

/// <summary>
/// Linearizable reads (Raft 8, thesis 6.4). Each ends with <see cref="ReadReady"/> or <see cref="ReadRefused"/>.
/// </summary>
internal sealed record Read(IReadOnlyList<long> ReadIds) : Input
{
    /// <summary>A node that does not lead may answer, by asking the leader.</summary>
    public bool Anywhere { get; init; }

    /// <summary>The leader's lease is enough (thesis 6.4.1).</summary>
    public bool ByLease { get; init; }
}

/// <summary>Reads of this node's state. Each ends with <see cref="ReadReady"/> or <see cref="ReadRefused"/>.</summary>
internal sealed record ReadLocal(IReadOnlyList<LocalRead> Reads) : Input;

/// <summary>
/// A read that waits until the state machine has applied <paramref name="MinIndex"/>, and its state is new enough
/// (<see cref="StateAge"/>; null for any age).
/// </summary>
internal readonly record struct LocalRead(long ReadId, LogIndex MinIndex, TimeSpan? MaxStaleness, TimeSpan Wait);

/// <summary>The state machine has applied all entries up to the index.</summary>
internal sealed record Applied(LogIndex Index) : Input
{
    /// <summary>Whether something in the state, such as a session, expires by the <c>GroupClock</c>.</summary>
    public bool HasDeadlines { get; init; }

    /// <summary>With tables on disk: the size of the write buffer that no flush has taken yet.</summary>
    public long StateBytes { get; init; }

    /// <inheritdoc cref="NodeState.Obsolete" />
    public LogIndex Obsolete { get; init; }
}

internal sealed record MachineChanged(RaftMachineCondition Condition) : Input;

/// <summary>What the node has learned from the voters' wall clocks (<see cref="LogTime"/>).</summary>
/// <param name="Offset">The majority's time in UTC ticks, minus the local monotonic time; null if unknown.</param>
/// <param name="Wrong">The other voters whose clocks are too far from that time for a leader.</param>
internal sealed record ClocksCompared(long? Offset, IReadOnlyList<NodeId> Wrong) : Input;

/// <summary>Answers <see cref="TakeSnapshot"/>: the snapshot is durable.</summary>
internal sealed record SnapshotStored(StoredSnapshot Snapshot) : Input;

/// <summary>Answers <see cref="TakeSnapshot"/>: it could not be taken or stored.</summary>
internal sealed record SnapshotNotStored(SnapshotMeta At) : Input;

/// <summary>So many bytes of the snapshot in progress are written. Reported only once the log outruns it.</summary>
internal sealed record SnapshotAdvanced(long Bytes) : Input;

/// <summary>
/// Asks for a durable snapshot that covers this index, which is applied. Ends with <see cref="SnapshotRequestEnded"/>.
/// </summary>
internal sealed record RequestSnapshot(long RequestId, LogIndex AtLeast) : Input;

/// <summary>The store has found that this snapshot cannot be read any more.</summary>
internal sealed record SnapshotCorrupt(StoredSnapshot Snapshot) : Input;

/// <summary>Answers <see cref="SendSnapshotChunk"/>: the snapshot is deleted or corrupt.</summary>
internal sealed record SnapshotGone(NodeId To, TransferId Transfer) : Input;

internal sealed record SnapshotChunkStored(TransferId Transfer, long UpTo) : Input;

/// <summary>The leader's complete snapshot is durable, and its checksum matches.</summary>
internal sealed record SnapshotReceived(TransferId Transfer, StoredSnapshot Snapshot) : Input;

/// <summary>The checksum is wrong, or the store failed.</summary>
internal sealed record SnapshotNotReceived(TransferId Transfer) : Input;

/// <summary>
/// The state machine failed while restoring an incoming snapshot, and was replaced with an empty one.
/// </summary>
internal sealed record MachineRenewed(TransferId Transfer) : Input;

/// <summary>Answers <see cref="RestoreMachine"/>.</summary>
internal sealed record MachineRestored(LogIndex Index) : Input;

/// <summary>Asks for a transfer (thesis 3.10); null for any voter. Ends with <see cref="TransferEnded"/>.</summary>
internal sealed record TransferLeadership(long RequestId, NodeId? To) : Input
{
    /// <summary>The request id when the leader starts a transfer: it has lost its vote, or is unhealthy.</summary>
    public const long ByItself = 0;

    /// <summary>A client asks for it, and the leader could stay. So only a fit target takes over.</summary>
    public bool IsOptional { get; init; }
}

/// <summary>Asks for exactly these members (Raft 6, thesis 4). Ends with <see cref="MembershipEnded"/>.</summary>
internal sealed record ChangeMembership(long RequestId, IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners)
    : Input
{
    /// <summary>The index of the configuration to change, or null: concurrent changes cannot undo each other.</summary>
    public LogIndex? Expected { get; init; }

    public JointUse Joint { get; init; }

    /// <summary>Make the change even if a majority of the voters is unreachable or lacks the log.</summary>
    public bool Force { get; init; }

    /// <summary>A new learner that asked to join, with its storage id: no other disk may take its place.</summary>
    public (NodeId Node, StorageId Storage)? Joiner { get; init; }

    public StorageId? StorageOf(NodeId node) => Joiner is var (id, storage) && id == node ? storage : null;
}

/// <summary>
/// Gives a node with an empty log its first configuration, which all initial members have accepted. None of them was in
/// a later term. An empty configuration revokes it.
/// </summary>
internal sealed record Bootstrap(Configuration Configuration, Term Term) : Input;

/// <summary>Reports the id of an initial member's disk (<c>MemberStorages</c>).</summary>
internal sealed record InitialMemberSeen(NodeId Node, StorageId Storage) : Input;

/// <summary>
/// A message came from a node that has data, and was not bootstrapped with this node's initial members.
/// </summary>
internal sealed record ClusterHeard : Input;

/// <summary>A peer has reported the newest log format that it reads (<see cref="Formats"/>).</summary>
internal sealed record PeerFormatSeen(NodeId Node, int Newest) : Input;

/// <summary>
/// The latest heartbeats that peers' processes send for all their idle groups at once (<c>Quiescence</c>), and the time
/// until which this process is known to have run.
/// </summary>
internal sealed record HeartbeatsHeard(TimeSpan RanUntil, IReadOnlyList<PeerHeartbeat> Peers) : Input;

/// <summary>A peer's coalesced heartbeat. <c>SentAt</c> is by the sender's monotonic clock.</summary>
internal readonly record struct PeerHeartbeat(NodeId Node, Arrival Arrival, TimeSpan SentAt);

/// <summary>A peer sent a message other than a Raft message, so it is not quiescent.</summary>
internal sealed record PeerActive(NodeId Node) : Input;

/// <summary>After a process pause, a leader must verify its leadership before it claims it (B91).</summary>
internal sealed record CheckLeadership : Input
{
    public static readonly CheckLeadership Instance = new();
}

/// <summary>Campaign now, as if the election timer had expired.</summary>
internal sealed record Campaign : Input
{
    public static readonly Campaign Instance = new();
}

/// <summary>The leader's process has probably ended (<see cref="EarlyElection"/>).</summary>
internal sealed record LeaderGone(NodeId Leader) : Input;

/// <summary>Send the commit index now, for change feed readers at followers: no append will carry it.</summary>
internal sealed record AnnounceCommit : Input
{
    public static readonly AnnounceCommit Instance = new();
}

/// <summary>The log archive has the entries up to this one (<see cref="ArchiveHold"/>).</summary>
internal sealed record Archived(LogIndex Last) : Input;

/// <summary>The entries up to this applied one become <see cref="NodeState.Obsolete"/>.</summary>
internal sealed record DiscardLog(LogIndex UpTo) : Input;
