namespace AkkaRaft.Consensus;

/// <summary>
/// An idle group becomes quiescent: its nodes send each other nothing. Instead each process sends one coalesced
/// heartbeat for all its groups, which lists its quiescent nodes and counts as their heartbeat or heartbeat reply. The
/// leader announces quiescence first, then its followers. A node that has work stops announcing it, which wakes the
/// others.
/// </summary>
internal static class Quiescence
{
    /// <summary>Takes the latest coalesced heartbeats, before each step of a quiescent node.</summary>
    public static void OnHeartbeats(NodeState node, HeartbeatsHeard heard)
    {
        var state = node.Quiescence;
        if (state.IsQuiescent && heard.RanUntil > node.LastTick) node.LastTick = heard.RanUntil;
        state.Heartbeats = heard.Peers;
        foreach (var heartbeat in heard.Peers)
        {
            if (node.Leadership is { } leader) OnFollower(state, leader, heartbeat);
            else if (node.Leader == heartbeat.Node && IsIdle(node)) OnLeader(node, heartbeat);
        }
    }

    /// <summary>A peer that was unreachable is back, and needs heartbeats from its leader.</summary>
    public static void OnPeerActive(NodeState node, NodeId from)
    {
        if (node.Leadership is { } leader && leader.Peers.TryGetValue(from, out var peer))
            peer.ActiveAt = node.Now.Monotonic;
    }

    /// <summary>Decides after each step whether the node announces quiescence, and is quiescent.</summary>
    public static void AfterStep(NodeState node)
    {
        if (node.Options.QuiesceAfter is not { } after) return;
        var state = node.Quiescence;
        var isIdle = IsIdle(node);
        if (node.Leadership is { } leader)
        {
            // A peer that answers a later round knows that the entire log is committed.
            if (!isIdle) (state.BusyAt, state.QuietFrom) = (node.Now.Monotonic, leader.Round + 1);
            state.IsAnnounced = isIdle && node.Now.Monotonic - state.BusyAt >= after && MayQuiesce(node, leader);
            state.IsQuiescent = state.IsAnnounced
                && leader.Peers.Values.All(peer => IsUnreachable(node, peer) || IsPeerQuiescent(node, peer.Node));
        }
        else
        {
            state.IsAnnounced = state.IsQuiescent = isIdle && node.Role == RaftRole.Follower
                && node.Leader is { } known && IsPeerQuiescent(node, known);
        }
    }

    /// <summary>Whether this node needs the coalesced heartbeats of other processes.</summary>
    public static bool Listens(NodeState node) =>
        node.Options.QuiesceAfter is not null && (node.Quiescence.IsAnnounced
            || (node.Role == RaftRole.Follower && node.Leader is not null && IsIdle(node)));

    /// <summary>
    /// The peers that must be quiescent for this node to be: a follower's leader, or a leader's reachable peers.
    /// </summary>
    public static IEnumerable<NodeId> ReliesOn(NodeState node) =>
        node.Leadership is { } leader
            ? leader.Peers.Values.Where(peer => !IsUnreachable(node, peer)).Select(peer => peer.Node)
        : node.Leader is { } known ? [known] : [];

    /// <summary>The peers to which this node announces its quiescence: those that rely on it.</summary>
    public static IEnumerable<NodeId> AnnouncedTo(NodeState node) => node.Quiescence.IsAnnounced ? ReliesOn(node) : [];

    public static bool IsUnreachable(NodeState node, Progress peer) =>
        node.Now.Monotonic - (peer.ActiveAt > peer.LastContact ? peer.ActiveAt : peer.LastContact)
            > node.Options.ElectionTimeoutMax;

    /// <summary>
    /// Counts as a heartbeat: the leader sent it when this node had the entire log, and all of it was committed.
    /// </summary>
    static void OnLeader(NodeState node, PeerHeartbeat heartbeat)
    {
        if (heartbeat.Arrival.Latest <= node.LeaderContact) return;
        FollowerReplication.NoteContact(node, heartbeat.Arrival.Latest);
        node.Freshness.Heard(heartbeat.Arrival.Earliest, new EntryId(node.CommitIndex, node.Term));
        // Both times are of the leader's monotonic clock, which drives the group clock.
        if (node.Quiescence.LeaderClock is { Clock: var clock, At: var at } && clock > TimeSpan.Zero
            && heartbeat.SentAt > at)
            GroupClock.OnHeard(node, clock + (heartbeat.SentAt - at));
    }

    // The follower had answered this leadership before the leader announced quiescence.
    static void OnFollower(QuiescenceState state, LeaderState leader, PeerHeartbeat heartbeat)
    {
        if (!state.IsAnnounced || !leader.Peers.TryGetValue(heartbeat.Node, out var peer)) return;
        peer.HeardBy(heartbeat.Arrival.Latest);
        peer.Followed(heartbeat.Arrival.Earliest);
        // Its last reply may be older than its last applied entry, but it is quiescent only when it has applied all.
        peer.Applied = peer.Match;
    }

    /// <summary>Nothing waits here for a disk, the state machine, another node or a tick.</summary>
    static bool IsIdle(NodeState node) =>
        node.CommitIndex == node.Log.Last.Index && node.Applied == node.CommitIndex && !node.Log.IsWriting
        && node.TermAndVote.IsVoteDurable && node.Deferred.Count == 0 && node.PendingReads == 0
        && !node.IsInstalling && node.Taking is null && node.SnapshotRequests.Count == 0
        && node.Repair is null && node.ReplaceSnapshotAt is null && node.Buffers.RetryAt is null
        && node.Machine == RaftMachineCondition.Healthy
        && node.Leadership is null or { Transfer: null, Change: null, Retires: null };

    /// <summary>
    /// Each peer has the entire log, or is unreachable. The reachable ones must be a majority: otherwise the leader
    /// needs its ticks to step down in time.
    /// </summary>
    static bool MayQuiesce(NodeState node, LeaderState leader) =>
        leader.Peers.Values.All(peer => peer is { Leaves: null, Transfer: null }
            && (IsUnreachable(node, peer) || HasAll(node, peer)))
        && node.Quorum.Holds(voter => leader.Of(node, voter, true, peer => !IsUnreachable(node, peer), false));

    static bool HasAll(NodeState node, Progress peer) =>
        peer.State == ProgressState.Replicate && peer.Match == node.Log.Last.Index
        && peer.AckedRound >= node.Quiescence.QuietFrom && peer.Machine == RaftMachineCondition.Healthy
        && !peer.IsRepairing;

    // The timeout is short enough for normal ticks to resume before any node may campaign.
    static bool IsPeerQuiescent(NodeState node, NodeId peer)
    {
        foreach (var heartbeat in node.Quiescence.Heartbeats)
        {
            if (heartbeat.Node == peer)
                return node.Now.Monotonic - heartbeat.Arrival.Latest <= node.Options.CoalescedTimeout;
        }

        return false;
    }
}

/// <summary>One node's state for the rules of <see cref="Quiescence"/>.</summary>
internal sealed class QuiescenceState
{
    /// <summary>The process lists this node as quiescent in its coalesced heartbeats.</summary>
    public bool IsAnnounced { get; set; }

    /// <summary>The node needs few ticks, and a leader sends no heartbeats.</summary>
    public bool IsQuiescent { get; set; }

    /// <summary>The latest heartbeat of each peer that announces quiescence.</summary>
    public IReadOnlyList<PeerHeartbeat> Heartbeats { get; set; } = [];

    /// <summary>When this leader last had work.</summary>
    public TimeSpan BusyAt { get; set; }

    /// <summary>The first round since then.</summary>
    public long QuietFrom { get; set; }

    /// <summary>The group clock at a moment of the leader's monotonic clock; forgotten with the term.</summary>
    public (TimeSpan Clock, TimeSpan At)? LeaderClock { get; set; }
}
