namespace AkkaRaft.Consensus;

/// <summary>The limits and timeouts of <c>RaftCore</c>, already validated by <c>RaftSettings</c>.</summary>
internal sealed record CoreOptions
{
    /// <summary>The newest log format to which a leader may switch (<see cref="FormatSwitch"/>).</summary>
    public int MaxFormat { get; init; } = Formats.Oldest;

    /// <summary>The hash of the cluster id; see <see cref="NoOpEntry.Origin"/>.</summary>
    public ulong ClusterHash { get; init; }

    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The minimum election timeout, and how long voters refuse other candidates after a leader's message.
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(600);

    /// <summary>
    /// The maximum election timeout at default priority, and how long a leader stays in office without a quorum.
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(1200);

    /// <summary>From 0 to 100 (<see cref="Consensus.ElectionPriority"/>).</summary>
    public int ElectionPriority { get; init; } = Consensus.ElectionPriority.Default;

    /// <summary>Whether a leader without lease reads allows an <see cref="EarlyElection"/>.</summary>
    public bool ElectsEarly { get; init; }

    /// <summary>A longer gap between two ticks means that the process was paused (B91).</summary>
    public TimeSpan PauseThreshold => ElectionTimeoutMin / 2;

    /// <summary>The idle time before a leader stops its own heartbeats (<c>Quiescence</c>); null for never.</summary>
    public TimeSpan? QuiesceAfter { get; init; }

    /// <summary>A quiescent node wakes after this long without the heartbeat of its peer's process.</summary>
    public TimeSpan CoalescedTimeout => ElectionTimeoutMin / 2;

    /// <summary>Ticks come at least as often as this.</summary>
    public TimeSpan LongestTickInterval => HeartbeatInterval / 2;

    public int MaxAppendEntries { get; init; } = 1000;

    public int MaxAppendBytes { get; init; } = 72 * 1024;

    public int MaxInflightAppends { get; init; } = 64;

    public int MaxInflightBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>The most entries of its own term that a leader may have unapplied or not yet durable.</summary>
    public int MaxPendingProposals { get; init; } = 20_000;

    public long MaxPendingProposalBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>A follower's backlog limit. One that keeps up has about what its leader has pending.</summary>
    public double MaxUnappliedBytes { get => field > 0 ? field : 2.0 * MaxPendingProposalBytes; init; }

    public int MaxPendingReads { get; init; } = 20_000;

    /// <summary>The maximum number of entries in flight to the state machine.</summary>
    public int MaxApplyEntries { get; init; } = 4096;

    /// <summary>Entries up to here leave the log as soon as a snapshot covers them, however few they are.</summary>
    public LogIndex Obsolete { get; init; }

    /// <summary>The most log to keep for the archive (<see cref="ArchiveHold"/>); 0 without an archive.</summary>
    public long ArchiveBytes { get; init; }

    /// <summary>Whether a group that this node begins runs its handlers on the leader.</summary>
    public bool BeginsTransactional { get; init; }

    public bool TakesSnapshots { get; init; }

    /// <summary>Whether the state machine's tables are on disk. A snapshot then only flushes their changes.</summary>
    public bool TablesOnDisk { get; init; }

    /// <summary>A node takes a snapshot after this many applied entries, or somewhat earlier.</summary>
    public int SnapshotEntries { get; init; } = 100_000;

    public long SnapshotBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>A large snapshot postpones the next one by at most this factor.</summary>
    public int SnapshotMaxIntervals { get; init; } = 12;

    /// <summary>The most log to keep in memory; 0 derives it from the other limits.</summary>
    public long MaxLogBytes { get; init; }

    /// <summary>The limit of <see cref="LogBudget"/>. A derived one has room for what other settings keep.</summary>
    public double LogLimit => MaxLogBytes > 0 ? MaxLogBytes : Math.Max(
        Math.Max(768 * 1024 * 1024, (double)SnapshotBytes * Math.Max(SnapshotMaxIntervals, 6)),
        6.0 * Math.Max(TrailingBytes, ArchiveBytes));

    /// <summary>This many entries are kept behind a snapshot, for followers that lag a little.</summary>
    public int TrailingEntries { get; init; } = 10_000;

    public long TrailingBytes { get; init; } = 64 * 1024 * 1024;

    public int SnapshotChunkBytes { get; init; } = 64 * 1024;

    /// <summary>The maximum number of snapshot bytes in flight to one peer.</summary>
    public int SnapshotWindowBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>If false, lease reads fall back to a round of heartbeats.</summary>
    public bool LeaseReads { get; init; }

    /// <summary>How much faster one node's clock may run than another's, as a share of its rate.</summary>
    public double ClockDriftBound { get; init; } = 0.1;

    /// <summary>The lease must end before the fastest clock has counted the minimum election timeout.</summary>
    public TimeSpan LeaseDuration => ElectionTimeoutMin / (1 + ClockDriftBound);

    /// <summary>How many messages may wait for a durable term. More are dropped, which Raft tolerates.</summary>
    public int MaxDeferredMessages { get; init; } = 256;
}
