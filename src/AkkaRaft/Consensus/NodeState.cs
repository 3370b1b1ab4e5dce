namespace AkkaRaft.Consensus;

/// <summary>
/// Everything that a Raft node knows (Raft figure 2). Role, term and vote change only through <see cref="RoleChanges"/>
/// and <see cref="Consensus.TermAndVote"/>.
/// </summary>
internal sealed class NodeState
{
    TimeSpan? _heardUntil;

    public NodeState(NodeId self, CoreOptions options, RecoveredState recovered, ulong seed, Instant now)
    {
        Self = self;
        Storage = recovered.Storage;
        (Options, Obsolete) = (options, options.Obsolete);
        Seed = recovered.Seed;
        Random = new ElectionRandom(seed);
        Pauses = new Pauses(options.ElectionTimeoutMin);
        TermAndVote = new TermAndVote(recovered.Term, recovered.VotedFor);
        Log = new RaftLog(recovered.Base, recovered.Entries);
        Snapshot = recovered.Snapshot;
        if (recovered.Floor is { } floor) Repair = new RepairState(floor, recovered.RepairId);
        var meta = Snapshot?.Meta ?? new SnapshotMeta(EntryId.Zero, recovered.FirstConfiguration);
        Invariant.Holds(recovered.Base.Index <= meta.Last.Index && Log.Matches(meta.Last));
        // What the snapshot covers is committed, and the state machine has it.
        CommitIndex = Applying = Applied = LastSnapshotTry = meta.Last.Index;
        Configurations = new ConfigurationHistory(meta.Last.Index, meta.Configuration, recovered.FirstConfiguration);
        Configurations.OnAppended(new AppendToLog(0, meta.Last,
            [.. Log.Landmarks().Where(entry => entry.Index > meta.Last.Index)]));
        SnapshotShare = Random.Fraction();
        Backlog = new ApplyBacklog(Log, Applied);
        Now = now;
        LastTick = ElectionTimerStarted = now.Monotonic;
        CampaignRound = (long)(Random.Next() >> 2);
        Reads = new WaitingReads(CampaignRound);
        LeaderContact = now.Monotonic;
        var begins = now.Monotonic + recovered.PredecessorLease;
        // Before a restart it may have promised a leader to vote for no other. A new node or an only voter has not.
        // A log that has lost its end may show an old configuration, in which this node was the only voter.
        if (recovered.Term > Term.Zero && (!IsOnlyVoter || Repair is not null)) Promise(begins);
        PromisedAtStart = PromisedUntil;
        ElectionDeadline = begins + (IsOnlyVoter ? TimeSpan.Zero : ElectionPriority.Wait(options, Random, 0));
    }

    public NodeId Self { get; }

    /// <summary>The id of this node's disk; null if nodes run without storage ids.</summary>
    public StorageId? Storage { get; }

    /// <summary>The storage ids of initial members that this node saw before the log named any.</summary>
    public SortedDictionary<NodeId, StorageId> MetInitialMembers { get; } = [];

    /// <summary>Whether it has heard that its cluster exists already, so it must not found a second one.</summary>
    public bool HasHeardOfCluster { get; set; }

    public CoreOptions Options { get; }

    public ElectionRandom Random { get; }

    /// <summary>See <see cref="NoOpEntry.Seed"/>.</summary>
    public UInt128 Seed { get; }

    public Instant Now { get; set; }

    public TimeSpan LastTick { get; set; }

    public bool LastTickWasLate { get; set; }

    public Pauses Pauses { get; }

    public Arrival Arrival { get; set; }

    // ----- Persistent state, and how much of it is durable (Raft figure 2) -----

    public TermAndVote TermAndVote { get; }

    public Term Term => TermAndVote.Term;

    public RaftLog Log { get; }

    /// <summary>Null unless the node has lost data and is repairing it.</summary>
    public RepairState? Repair { get; set; }

    /// <summary>Whether a log that ends there has all that this node may have acknowledged and lost.</summary>
    public bool ReachesFloor(EntryId last) => Repair?.Floor.IsReachedBy(last) ?? true;

    public ConfigurationHistory Configurations { get; }

    public LogMoment LastMoment => MomentOf(Log.Last.Index);

    /// <summary>The format and group clock at an entry, or at the log's base if the snapshot ends there.</summary>
    public LogMoment MomentOf(LogIndex index) =>
        index > Log.Base.Index ? Log.PartAt(index).Holder.Moment : Snapshot?.Meta.Moment ?? LogMoment.First;

    public Configuration Configuration => Configurations.Effective;

    public Quorum Quorum => Configuration.Quorum;

    public bool IsOnlyVoter => Quorum.Voters.Length == 1 && Configurations.IsVoter(Configuration, Self, Storage);

    /// <summary>
    /// A node may campaign if it votes in the newest committed configuration or in a later one: an uncommitted removal
    /// must not silence the only up-to-date voter (B21, B72). After a restart nothing in the log is known to be
    /// committed.
    /// </summary>
    public bool MayCampaign =>
        !IsReportedRemoved && ReachesFloor(Log.Last) && Configurations.MayVote(Self, Storage, CommitIndex);

    /// <summary>
    /// A peer has reported this node's removal, which the local log lacks (B23). A leader's message resets it.
    /// </summary>
    public bool IsReportedRemoved { get; set; }

    /// <summary>
    /// Whether the local log, or a peer, says that this node was removed. A node that is still catching up is not
    /// removed: it has never been a member, or lacks entries that its leader has committed.
    /// </summary>
    public bool IsRemoved =>
        IsReportedRemoved
        || (Configurations.EffectiveIndex <= CommitIndex && Configuration.Find(Self) is null
            && Configurations.WasEverMember(Self, Storage)
            && !(LeaderWasHeard && CommitIndex < LeaderCommit));

    // ----- Volatile state of every node -----

    public RaftRole Role { get; set; } = RaftRole.Follower;

    public NodeId? Leader { get; set; }

    /// <summary>
    /// The time of the last message from a leader, or when this node last led; the start if neither happened.
    /// </summary>
    public TimeSpan LeaderContact { get; set; }

    /// <summary>
    /// No leader contact for the maximum election timeout (Raft 5.2), also counted from the end of its own leadership.
    /// </summary>
    public bool IsLeaderlessAt(TimeSpan now) => now - LeaderContact > Options.ElectionTimeoutMax;

    /// <summary>
    /// Until then this node votes for nobody: a minimum election timeout after it last heard a leader, or started.
    /// Leases depend on it, so neither a later term nor another role ends it (thesis 6.4.1; B78).
    /// </summary>
    public TimeSpan? PromisedUntil { get; private set; }

    /// <summary>The end of the promise that this node may have made before it restarted.</summary>
    public TimeSpan? PromisedAtStart { get; }

    public LeaderLoss? LeaderLoss { get; set; }

    public TimeSpan ElectionDeadline { get; set; }

    public TimeSpan ElectionTimerStarted { get; private set; }

    public LogIndex CommitIndex { get; set; }

    /// <summary>When the commit index last rose; null if not since the start. For diagnosis only.</summary>
    public TimeSpan? LastCommit { get; set; }

    /// <summary>Entries up to here are compacted once a snapshot covers them: no peer should replay them.</summary>
    public LogIndex Obsolete { get; set; }

    public ArchiveHold Archive { get; } = new();

    /// <summary>The last index sent to the state machine.</summary>
    public LogIndex Applying { get; set; }

    public LogIndex Applied { get; set; }

    public ApplyBacklog Backlog { get; }

    /// <summary>The health of the state machine. No safety rule of Raft depends on it.</summary>
    public RaftMachineCondition Machine { get; set; }

    /// <summary>Whether the state may lack acknowledged writes.</summary>
    public bool IsStateSuspect => Machine is RaftMachineCondition.InDoubt or RaftMachineCondition.Diverged;

    /// <summary>No safety rule of Raft depends on wall clocks.</summary>
    public ClocksCompared Clocks { get; set; } = new(null, []);

    // ----- Reads (thesis 6.4) -----

    public WaitingReads Reads { get; }

    public StateAge Freshness { get; } = new();

    public int PendingReads => Reads.Count + (Leadership?.PendingReads ?? 0);

    // ----- Snapshots (Raft 7) -----

    public StoredSnapshot? Snapshot { get; set; }

    /// <summary>Set while <see cref="Snapshot"/> is corrupt on disk: when to take one in its place.</summary>
    public TimeSpan? ReplaceSnapshotAt { get; set; }

    public SnapshotMeta? Taking { get; set; }

    public WriteBuffers Buffers => field ??= new WriteBuffers(Options);

    public LogBudget Budget => field ??= new LogBudget(this);

    /// <summary>How many snapshot transfers were given up because the log outran them. For diagnosis only.</summary>
    public int SlowTransfers { get; set; }

    /// <summary>The size of all entries sent to the state machine since the start.</summary>
    public long BytesFed { get; set; }

    public List<RequestSnapshot> SnapshotRequests { get; } = [];

    /// <summary>The size of the entries sent to the state machine since the last snapshot began.</summary>
    public long BytesSinceSnapshot { get; set; }

    /// <summary>Where the last snapshot was taken or tried: the next interval counts from here.</summary>
    public LogIndex LastSnapshotTry { get; set; }

    /// <summary>From 0 to 1, random for each snapshot, so that not all nodes take theirs at once.</summary>
    public double SnapshotShare { get; set; }

    public IncomingSnapshot? Incoming { get; set; }

    /// <summary>The state machine restores a snapshot, and is given nothing meanwhile (B56).</summary>
    public bool IsRestoring { get; set; }

    /// <summary>
    /// The state machine restores a snapshot, perhaps one that is still arriving. It is given nothing else, and has no
    /// state to read.
    /// </summary>
    public bool IsMachineRestoring => IsRestoring || Incoming is { FeedsMachine: true };

    /// <summary>A snapshot arrives or is restored. The node does not campaign meanwhile.</summary>
    public bool IsInstalling => Incoming is not null || IsRestoring;

    // ----- What a follower knows of this term's leader; forgotten with the term -----

    /// <summary>Up to here the log in memory equals the leader's (B31, B34).</summary>
    public LogIndex Verified { get; set; }

    /// <summary>The last <c>GroupClock</c> value that a leader reported. It outlives that leader's term.</summary>
    public (Term Term, TimeSpan Clock) ClockReading { get; set; }

    /// <summary>The newest log format that each peer has said it reads, in any term.</summary>
    public SortedDictionary<NodeId, int> PeerFormats { get; } = [];

    public LogIndex LeaderCommit { get; set; }

    public long LastRound { get; set; }

    /// <inheritdoc cref="AppendEntries.Rank" />
    public int Rank { get; set; }

    /// <summary>The round of the granted vote request, for the reply that waits for the journal.</summary>
    public long GrantedRound { get; set; }

    // ----- Candidates -----

    public long CampaignRound { get; set; }

    /// <summary>A leader asked this node to campaign (thesis 3.10).</summary>
    public bool CampaignIsTransfer { get; set; }

    /// <summary>Campaigns since this node last heard a leader, or led.</summary>
    public int FailedCampaigns { get; set; }

    public SortedSet<NodeId> VotesGranted { get; } = [];

    public SortedSet<NodeId> VotesRefused { get; } = [];

    /// <summary>For diagnosis only.</summary>
    public CampaignRecord? LastCampaign { get; set; }

    public QuiescenceState Quiescence { get; } = new();

    // ----- Leader -----

    /// <summary>The core's state of a leader, from its election on. The node begins its duties later.</summary>
    public LeaderState? Leadership { get; set; }

    /// <summary>Messages that wait until the term is durable.</summary>
    public Queue<(RaftMessage Message, Arrival Arrival)> Deferred { get; } = [];

    public void RestartElectionTimer() => RestartElectionTimer(Now.Monotonic);

    public void RestartElectionTimer(TimeSpan since)
    {
        ElectionTimerStarted = since;
        ElectionDeadline = since + ElectionPriority.Wait(Options, Random, FailedCampaigns);
    }

    public void Promise(TimeSpan since)
    {
        PromisedUntil = _heardUntil = since + Options.ElectionTimeoutMin;
        LeaderLoss?.IsOver = true;
    }

    /// <summary>Only an <see cref="EarlyElection"/> may do this.</summary>
    public void EndPromise() => PromisedUntil = null;

    /// <summary>Like <see cref="LeaderIsAlive"/>, but a report that the leader is gone does not change it.</summary>
    public bool LeaderWasHeard => Role == RaftRole.Leader || Now.Monotonic < _heardUntil;

    /// <summary>
    /// A leader was heard so recently that no node should replace it (Raft 6, thesis 4.2.3), perhaps before a restart.
    /// </summary>
    public bool LeaderIsAlive => Role == RaftRole.Leader || Now.Monotonic < PromisedUntil;
}

/// <summary>
/// What journals and snapshot store hold when a node starts. The state machine is at the snapshot's last index; the
/// first configuration is that of index 0.
/// </summary>
internal sealed record RecoveredState(Term Term, NodeId? VotedFor, Configuration FirstConfiguration,
    IReadOnlyList<LogEntry> Entries)
{
    public StorageId? Storage { get; init; }

    /// <summary>The entry before <see cref="Entries"/>; never after the snapshot's last entry.</summary>
    public EntryId Base { get; init; } = EntryId.Zero;

    public StoredSnapshot? Snapshot { get; init; }

    public VoteFloor? Floor { get; init; }

    /// <summary>See <see cref="NoOpEntry.Seed"/>. It is random even where elections have a fixed seed.</summary>
    public UInt128 Seed { get; init; }

    /// <summary>Identifies this start's repair of lost entries, if one is needed (<c>RepairState</c>).</summary>
    public ulong RepairId { get; init; } = 1;

    /// <summary>
    /// How long this node's previous process may still send, lead and promise; zero if it surely ended.
    /// </summary>
    public TimeSpan PredecessorLease { get; init; }
}

/// <summary>A snapshot that this node is receiving from a leader.</summary>
internal sealed class IncomingSnapshot(NodeId from, TransferId transfer, StoredSnapshot snapshot)
{
    public NodeId From => from;

    public TransferId Transfer => transfer;

    public StoredSnapshot Snapshot => snapshot;

    /// <summary>The offset of the first byte not yet received.</summary>
    public long Next { get; set; }

    /// <summary>The offset of the first byte not yet stored.</summary>
    public long Stored { get; set; }

    /// <summary>The state machine restores it while it arrives.</summary>
    public bool FeedsMachine { get; set; }

    /// <summary>The leader was told what is missing, and has not sent it since.</summary>
    public bool IsGapReported { get; set; }
}
