using System.ComponentModel;

namespace AkkaRaft;

/// <summary>
/// Why there is no leader, why nothing is committed, and which node is unhealthy, from the evidence of all nodes.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftDiagnosis : IPortableData
{
    internal RaftDiagnosis(RaftAnswer noLeader, RaftAnswer commitStuck, IReadOnlyList<RaftExplanation> explanations,
        IReadOnlyList<RaftSilentNode> silent) =>
        (NoLeader, CommitStuck, Explanations, Silent) = (noLeader, commitStuck, explanations, silent);

    /// <summary>Why there is no leader, or which node leads.</summary>
    public RaftAnswer NoLeader { get; init; }

    /// <summary>Why nothing is committed, or that commits progress.</summary>
    public RaftAnswer CommitStuck { get; init; }

    /// <summary>The evidence, ordered by node.</summary>
    public IReadOnlyList<RaftExplanation> Explanations { get; init; }

    /// <summary>The nodes that did not answer, ordered.</summary>
    internal IReadOnlyList<RaftSilentNode> Silent { get; init; }

    /// <summary>
    /// Which nodes are unhealthy, although the group may work without them. Problems that
    /// <see cref="NoLeader"/> already reports are not repeated.
    /// </summary>
    public RaftAnswer OddNodes { get; init; } = new("Nothing is said of single nodes.", []);

    /// <summary>Everything that waits for a person, on all nodes that have answered.</summary>
    internal IReadOnlyList<RaftHold> Holds => RaftHold.Among(Explanations.Select(answer => answer.Status));

    /// <summary>Whether there is a leader, and commits progress. Some nodes may still be unhealthy.</summary>
    public bool IsWell => NoLeader.Findings.Count == 0 && CommitStuck.Findings.Count == 0;

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>An answer with its causes.</summary>
/// <param name="Verdict">One sentence.</param>
/// <param name="Findings">The causes, the most important first; empty if there is no problem.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftAnswer(string Verdict, IReadOnlyList<RaftFinding> Findings) : IPortableData
{
    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>One cause. Its <see cref="ToString"/> adds the facts that show it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftFinding : IPortableData
{
    internal RaftFinding(RaftCause cause, string verdict, IReadOnlyList<RaftEvidence> evidence) =>
        (Cause, Verdict, What, Evidence) = (cause, verdict, verdict, evidence);

    internal RaftFinding(RaftCause cause, string what, string? toDo, IReadOnlyList<RaftEvidence> evidence)
        : this(cause, toDo is null ? what : $"{what} {toDo}", evidence) => (What, ToDo) = (what, toDo);

    /// <summary>Its kind.</summary>
    public RaftCause Cause { get; init; }

    /// <summary>One sentence, with what to do.</summary>
    public string Verdict { get; init; }

    /// <summary>At least one fact.</summary>
    internal IReadOnlyList<RaftEvidence> Evidence { get; init; }

    /// <summary>The verdict without <see cref="ToDo"/>.</summary>
    public string What { get; init; }

    /// <summary>What an operator can do; null if nothing, or if it is obvious.</summary>
    public string? ToDo { get; init; }

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>A fact about a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Fact">The fact.</param>
internal sealed record RaftEvidence(NodeId Node, string Fact);

/// <summary>A node that did not answer in time.</summary>
/// <param name="Node">The node.</param>
/// <param name="Address">The <c>host:port</c> that was tried.</param>
internal sealed record RaftSilentNode(NodeId Node, string Address);

/// <summary>Why a group has no leader, or its leader does not commit.</summary>
public enum RaftCause
{
    /// <summary>No majority of the voters can be reached (Raft 5.2).</summary>
    NoMajority,

    /// <summary>A leader has lost its majority and will step down (thesis 6.2).</summary>
    LeaderCutOff,

    /// <summary>Other nodes hear a leader, but this client does not reach it.</summary>
    LeaderNotReachedFromHere,

    /// <summary>Running voters do not reach each other: the network is partitioned, or an address is wrong.</summary>
    VotersDoNotHearEachOther,

    /// <summary>Voters hear a leader that the candidate does not hear (thesis 4.2.3).</summary>
    VotersHearALeader,

    /// <summary>A candidate's log is behind its voters' (Raft 5.4.1).</summary>
    LogBehind,

    /// <summary>An empty voter, perhaps wiped, refuses a candidate whose log lacks the voter's disk id.</summary>
    VoterHasLostItsLog,

    /// <summary>Several candidates split the votes of a term (Raft 5.2).</summary>
    VotesSplit,

    /// <summary>A candidate started an election in a stale term (Raft 5.1).</summary>
    TermOver,

    /// <summary>A node has stopped, by request or by a failure.</summary>
    NodeStopped,

    /// <summary>A node reads its journals, or waits to open them again.</summary>
    NodeRecovering,

    /// <summary>A node is receiving a snapshot, and cannot start an election meanwhile (Raft 7).</summary>
    NodeInstallsSnapshot,

    /// <summary>A node is not a voter (Raft 6).</summary>
    NodeIsNoVoter,

    /// <summary>A disk does not confirm its writes.</summary>
    DiskPending,

    /// <summary>Nothing is wrong: an election is in progress, or its timer is running.</summary>
    ElectionUnderWay,

    /// <summary>Only a leader can commit (Raft 5.3).</summary>
    NoLeader,

    /// <summary>No majority stores the entry (Raft 5.3).</summary>
    NotOnMajority,

    /// <summary>A voter does not answer the leader.</summary>
    VoterUnreachable,

    /// <summary>A voter needs compacted entries, and gets a snapshot (Raft 7).</summary>
    VoterNeedsSnapshot,

    /// <summary>A voter answers the leader, but its log is behind.</summary>
    VoterLags,

    /// <summary>A majority stores only an earlier term's entries (Raft 5.4.2, figure 8).</summary>
    EarlierTermOnly,

    /// <summary>The leader's no-op is not committed: it cannot commit or read yet (Raft 8).</summary>
    NoOpNotCommitted,

    /// <summary>A member does not answer.</summary>
    NodeSilent,

    /// <summary>A node cannot use its storage, and retries.</summary>
    StorageFails,

    /// <summary>A node takes no snapshots, so that its log grows (Raft 7).</summary>
    SnapshotFails,

    /// <summary>A node was removed, and still runs (Raft 6).</summary>
    NodeWasRemoved,

    /// <summary>A node has found corrupt data, and is repairing it.</summary>
    NodeRepairing,

    /// <summary>Voters lost entries to corruption, and no reachable voter is known to have all of those.</summary>
    NoCompleteLog,

    /// <summary>Nodes with the same cluster name and group form, or are set up as, two separate clusters.</summary>
    TwoClusters,

    /// <summary>An empty initial member has heard of an existing cluster, so it does not start a new one.</summary>
    BootstrapRefused,

    /// <summary>Replicas have different states after the same entries.</summary>
    StateDiverged,

    /// <summary>A node with auto-join is not a member yet.</summary>
    NodeWaitsToJoin,

    /// <summary>So many voters have lost their storage that the others are not a majority.</summary>
    MajorityLost,

    /// <summary>Timers or outbox messages wait for an operator after a restore or a recovery.</summary>
    ActionsHeld,

    /// <summary>Outbox messages have used up their attempts.</summary>
    OutboxFailed,

    /// <summary>The outbox is full, so commands that send are refused.</summary>
    OutboxFull,

    /// <summary>A node's state machine is stalled, may lack a write (is in doubt), or has another problem.</summary>
    MachineUnhealthy,

    /// <summary>The outbox has reached half of a limit.</summary>
    OutboxFilling,

    /// <summary>Idempotency keys have nearly filled their space, or will at the present rate.</summary>
    KeySpaceLow,

    /// <summary>A node does not hear the leader of a working group.</summary>
    NodeCutOff,

    /// <summary>A node's wall clock differs from the majority's.</summary>
    ClockSkewed,

    /// <summary>A node's heap is approaching its limit.</summary>
    HeapHigh,

    /// <summary>A node's heap is so near its limit that a transactional leader refuses to grow its state.</summary>
    HeapFull,

    /// <summary>A node's disk is nearly full.</summary>
    DiskSpaceLow,

    /// <summary>The nodes have run different builds for longer than a rolling deployment takes.</summary>
    BuildsDiffer,

    /// <summary>The state machine withholds something, such as locks, for a time after a restore or recovery.</summary>
    WaitAfterRestore,
}
