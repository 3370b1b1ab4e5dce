namespace AkkaRaft.Consensus;

/// <summary>Volatile state on leaders (Raft figure 2), made new with each leadership.</summary>
internal sealed class LeaderState
{
    /// <summary>Each peer's progress. Sorted, so that every run sends in the same order.</summary>
    public SortedDictionary<NodeId, Progress> Peers { get; } = [];

    /// <summary>The index of this leadership's no-op: once it is committed, so is everything before it.</summary>
    public LogIndex FirstIndex { get; init; }

    /// <summary>The newest round of heartbeats; never repeats in a term (B76).</summary>
    public long Round { get; set; }

    /// <summary>The newest round that asked only a quorum (<see cref="ReadRounds"/>).</summary>
    public long LastNarrowRound { get; set; }

    /// <summary>The number of the newest snapshot transfer; never repeats in a term (B59).</summary>
    public long LastTransfer { get; set; }

    public TimeSpan NextHeartbeat { get; set; }

    /// <summary>
    /// The <c>GroupClock</c>, by which sessions and timers expire, and this node's monotonic time then.
    /// </summary>
    public (TimeSpan Clock, TimeSpan Since) Clock { get; set; }

    /// <summary>What a fit peer has applied by now; and what this node had applied at a later time.</summary>
    public (LogIndex Due, LogIndex Next, TimeSpan At) ApplyMark { get; set; }

    /// <inheritdoc cref="Applied.HasDeadlines" />
    public bool HasDeadlines { get; set; }

    /// <summary>The basis of the batch that the state machine is evaluating, if any.</summary>
    public BatchBasis? Evaluating { get; set; }

    /// <summary>Up to here this leadership's entries are durable and applied here.</summary>
    public LogIndex Released { get; private set; }

    public long UnsettledBytes { get; private set; }

    /// <summary>While writes are in flight: since when the leader's journal has confirmed none.</summary>
    public TimeSpan LastWriteProgress { get; set; }

    /// <summary>Since when there are uncommitted entries. For diagnosis only.</summary>
    public TimeSpan WaitingSince { get; set; }

    /// <summary>The leadership transfer in progress, during which proposals are refused.</summary>
    public PendingTransfer? Transfer { get; set; }

    /// <summary>The id of the membership request that is being carried out.</summary>
    public long? Change { get; set; }

    /// <summary>The ids of the disks of members that have answered, until the log has them.</summary>
    public SortedDictionary<NodeId, StorageId> MetStorages { get; } = [];

    public LearnerRounds Learners { get; } = new();

    /// <summary>Set once the loss of this leader's vote is committed.</summary>
    public PendingRetirement? Retires { get; set; }

    public Queue<Reader> ReadsBeforeNoOp { get; } = [];

    public Queue<PendingRead> Reads { get; } = [];

    public int PendingReads => ReadsBeforeNoOp.Count + Reads.Count;

    public LeaderLease Lease { get; } = new();

    public T Of<T>(NodeState node, NodeId voter, T own, Func<Progress, T> peers, T nothing) =>
        voter == node.Self ? own : Peers.TryGetValue(voter, out var peer) ? peers(peer) : nothing;

    /// <summary>Up to here the voter's durable log equals this leader's.</summary>
    public LogIndex StoredBy(NodeState node, NodeId voter) =>
        Of(node, voter, node.Log.Durable, peer => peer.Match, LogIndex.Zero);

    public void Appended(IReadOnlyList<LogEntry> entries) => UnsettledBytes += entries.Size();

    /// <summary>
    /// Releases the proposal budget of entries that are applied and durable here. Entries that wait for the leader's
    /// own disk still occupy memory, even if a majority has them.
    /// </summary>
    public void ReleasePending(NodeState node)
    {
        var upTo = LogIndex.Min(node.Applied, node.Log.Durable);
        UnsettledBytes -= node.Log.SizeOf(LogIndex.Max(Released.Next, FirstIndex), upTo);
        Released = LogIndex.Max(Released, upTo);
    }

    /// <summary>
    /// Call this before a TimeoutNow leaves: another node may then be elected while this leader is alive (thesis 3.10).
    /// There is no new lease in this leadership, even if the transfer is abandoned (B79).
    /// </summary>
    public void DropLease() => Lease.GiveUp();
}

/// <summary>Who waits for a read index: a follower, or this node if the asker is null.</summary>
internal readonly record struct Reader(NodeId? Asker, long Id);

/// <summary>A read that waits for a majority to answer the round, and then for the index to be applied.</summary>
internal readonly record struct PendingRead(Reader Reader, long Round, LogIndex Index);
