namespace AkkaRaft.Consensus;

/// <summary>A message between the nodes of a group (Raft figure 2), with its sender's term.</summary>
internal abstract record RaftMessage(NodeId From, Term Term) : Input
{
    /// <summary>The id of the sender's disk, from the header, if the local configuration has none for it.</summary>
    public StorageId? FromStorage { get; init; }
}

internal enum ElectionKind
{
    /// <summary>Asks whether an election could be won; changes nothing at any node (thesis 9.6).</summary>
    PreVote,

    /// <summary>The election itself (Raft 5.2).</summary>
    Vote,
}

/// <summary>
/// RequestVote (Raft 5.2, 5.4.1), and its pre-vote (thesis 9.6), which still has the old term. The last entry is
/// durable. The reply repeats <paramref name="Round"/>, the campaign's number.
/// </summary>
internal sealed record VoteRequest(NodeId From, Term Term, ElectionKind Kind, long Round, EntryId LastEntry)
    : RaftMessage(From, Term)
{
    /// <summary>The leader asked for this election (thesis 3.10): a live leader is no reason to refuse.</summary>
    public bool IsTransfer { get; init; }

    /// <summary>The receiving voter's storage id in the candidate's log; null if it has none.</summary>
    public StorageId? VoterStorage { get; init; }

    public Term ElectionTerm => Kind == ElectionKind.PreVote ? Term.Next : Term;
}

internal enum VoteRefusal
{
    None,

    /// <summary>The voter is in a later term (Raft 5.1).</summary>
    StaleTerm,

    /// <summary>The voter gave this term's vote to another (Raft 5.2).</summary>
    AlreadyVoted,

    /// <summary>The voter's log is more up to date (Raft 5.4.1).</summary>
    LogBehind,

    /// <summary>The voter leads, or has started or heard a leader within the minimum election timeout (Raft 6, thesis
    /// 4.2.3).</summary>
    LeaderAlive,

    /// <summary>The voter may have lost its log, or the candidate's storage id has changed (B71).</summary>
    NotAdmitted,
}

internal sealed record VoteReply(NodeId From, Term Term, ElectionKind Kind, long Round, VoteRefusal Refusal)
    : RaftMessage(From, Term)
{
    public bool Granted => Refusal == VoteRefusal.None;

    /// <summary>The voter knows a committed configuration without the candidate, newer than any in its log.</summary>
    public bool CandidateIsRemoved { get; init; }
}

/// <summary>
/// AppendEntries (Raft 5.3); without entries a heartbeat. The entries follow <paramref name="Previous"/> without a gap.
/// The reply repeats <paramref name="Round"/>, which confirms reads (thesis 6.4).
/// </summary>
internal sealed record AppendEntries(
    NodeId From, Term Term, long Round, EntryId Previous, IReadOnlyList<LogEntry> Entries, LogIndex CommitIndex)
        : RaftMessage(From, Term)
{
    public LogIndex LastIndex => Previous.Index + Entries.Count;

    /// <summary>
    /// The elapsed time by which sessions and timers expire; only in heartbeats, and 0 in log format 1.
    /// </summary>
    public TimeSpan Clock { get; init; }

    /// <summary>When <see cref="Clock"/> was read, by the leader's monotonic clock.</summary>
    public TimeSpan SentAt { get; init; }

    /// <summary>The leader's answer to a peer that reports lost entries; only in heartbeats.</summary>
    public RepairAnswer? Repair { get; init; }

    /// <summary>
    /// The receiver's turn in an <see cref="EarlyElection"/>, from 1; only in heartbeats. It is 0 unless the leader
    /// guarantees that it holds no lease in this term.
    /// </summary>
    public int Rank { get; init; }
}

internal enum AppendOutcome
{
    Accepted,

    /// <summary>The follower lacks the previous entry (Raft 5.3).</summary>
    Conflict,

    /// <summary>The sender's term is over (Raft 5.1).</summary>
    StaleTerm,
}

/// <summary>Answers <see cref="AppendEntries"/>, and again when the follower's journal confirms more.</summary>
/// <param name="From">The follower.</param>
/// <param name="Term">Its term.</param>
/// <param name="Outcome">Decides which fields below count.</param>
/// <param name="Round">The newest round seen of this leader.</param>
/// <param name="Match">If accepted: up to here the follower's DURABLE log equals the leader's.</param>
/// <param name="Verified">If accepted: up to here its log in memory does; a crash may lose the rest.</param>
/// <param name="Rejected">On a conflict: the entry that it lacks.</param>
/// <param name="Hint">On a conflict: the last possible match (<see cref="RaftLog.LastPossibleMatch"/>).</param>
internal sealed record AppendEntriesReply(
    NodeId From, Term Term, AppendOutcome Outcome, long Round, LogIndex Match, LogIndex Verified, EntryId Rejected,
    EntryId Hint) : RaftMessage(From, Term)
{
    /// <summary>The follower's <c>akka.raft.election-priority</c>, for a leadership transfer.</summary>
    public int Priority { get; init; } = ElectionPriority.Default;

    /// <summary>The id of the follower's repair of lost entries (<c>Repairing</c>); 0 for none.</summary>
    public ulong Repair { get; init; }

    public RaftMachineCondition Machine { get; init; }

    /// <inheritdoc cref="ApplyBacklog.IsFull" />
    public bool IsFull { get; init; }

    /// <summary>How many entries up to <see cref="Match"/> are not applied yet.</summary>
    public long Unapplied { get; init; }

    public static AppendEntriesReply Accepted(NodeId from, Term term, long round, LogIndex match, LogIndex verified) =>
        new(from, term, AppendOutcome.Accepted, round, match, verified, EntryId.Zero, EntryId.Zero);

    public static AppendEntriesReply Conflict(NodeId from, Term term, long round, EntryId rejected, EntryId hint) =>
        new(from, term, AppendOutcome.Conflict, round, LogIndex.Zero, LogIndex.Zero, rejected, hint);

    public static AppendEntriesReply StaleTerm(NodeId from, Term term) =>
        new(from, term, AppendOutcome.StaleTerm, 0, LogIndex.Zero, LogIndex.Zero, EntryId.Zero, EntryId.Zero);
}

/// <summary>
/// InstallSnapshot (Raft 7): a chunk for a follower that needs compacted entries; without bytes it probes the
/// follower's progress. Chunks of two transfers are never mixed (B59).
/// </summary>
internal sealed record InstallSnapshot(
    NodeId From, Term Term, TransferId Transfer, StoredSnapshot Snapshot, long Offset, ReadOnlyMemory<byte> Bytes)
        : RaftMessage(From, Term)
{
    /// <summary>
    /// The leader wants a reply each time this many bytes are stored. Leaders before format 4 send 0: after each chunk.
    /// </summary>
    public int ReportEvery { get; init; }

    /// <summary>Compares the bytes, not where they are in memory.</summary>
    public bool Equals(InstallSnapshot? other) =>
        other is not null && base.Equals(other) && Transfer == other.Transfer && Snapshot == other.Snapshot
        && Offset == other.Offset && ReportEvery == other.ReportEvery && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override int GetHashCode() => HashCode.Combine(From, Term, Transfer, Offset, Bytes.Length);
}

/// <summary>
/// A node that does not lead asks for the commit index, for its reads (thesis 6.4). It never uses a request's number
/// again, not even after a restart (B76).
/// </summary>
internal sealed record ReadIndexRequest(NodeId From, Term Term, long Request, bool ByLease) : RaftMessage(From, Term)
{
    /// <summary>
    /// The leader's last round that the sender has seen, so that the request can count as its confirmation. It is 0 if
    /// the sender needs heartbeats.
    /// </summary>
    public long Round { get; init; }
}

/// <summary>
/// Answers <see cref="ReadIndexRequest"/> with the commit index at the time of the request. A majority confirmed the
/// leader after that, or its lease held then.
/// </summary>
internal sealed record ReadIndexReply(NodeId From, Term Term, long Request, LogIndex Index) : RaftMessage(From, Term);

internal enum InstallOutcome
{
    /// <summary>Everything before <see cref="InstallSnapshotReply.Next"/> is stored.</summary>
    Receiving,

    /// <summary>The bytes from <see cref="InstallSnapshotReply.Next"/> on are missing.</summary>
    Gap,

    /// <summary>The follower has everything that the snapshot covers, durably.</summary>
    Installed,

    /// <summary>The sender's term is over (Raft 5.1).</summary>
    StaleTerm,
}

/// <summary>
/// Answers <see cref="InstallSnapshot"/>, and again when the follower's store confirms more. Once installed, the log up
/// to <paramref name="Match"/> is committed and durable, and so equals the leader's.
/// </summary>
internal sealed record InstallSnapshotReply(
    NodeId From, Term Term, TransferId Transfer, InstallOutcome Outcome, long Next, LogIndex Match)
        : RaftMessage(From, Term);

/// <summary>
/// TimeoutNow (thesis 3.10): a voter is to campaign at once. It obeys only in this term, and only if its durable log
/// ends with <paramref name="Last"/>, as the leader's does.
/// </summary>
internal sealed record TimeoutNow(NodeId From, Term Term, EntryId Last) : RaftMessage(From, Term);
