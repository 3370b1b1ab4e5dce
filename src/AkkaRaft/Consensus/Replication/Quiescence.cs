namespace AkkaRaft.Consensus;

/// <summary>
/// A group without work rests: its nodes send each other nothing. Instead their processes tell each other which nodes
/// rest, in one message for all groups, and that counts as a heartbeat, or as the answer to one. A leader says first
/// that it rests; then its followers do; and each that has work says so no more, which wakes the others.
/// </summary>
internal static class Quiescence
{
    /// <summary>What others' processes last said; before each step of a resting node, which has few ticks.</summary>
    public static void OnHeartbeats(NodeState node, HeartbeatsHeard heard)
    {
        var rest = node.Quiescence;
        if (rest.IsQuiescent && heard.RanUntil > node.LastTick) node.LastTick = heard.RanUntil;
        rest.Heartbeats = heard.Peers;
        foreach (var heartbeat in heard.Peers)
        {
            if (node.Leadership is { } leader) OnFollower(rest, leader, heartbeat);
            else if (node.Leader == heartbeat.Node && IsIdle(node)) OnLeader(node, heartbeat);
        }
    }

    /// <summary>A peer that was away has to hear from its leader.</summary>
    public static void OnSpoke(NodeState node, NodeId from)
    {
        if (node.Leadership is { } leader && leader.Peers.TryGetValue(from, out var peer))
            peer.SpokeAt = node.Now.Monotonic;
    }

    /// <summary>After each step.</summary>
    public static void Settle(NodeState node)
    {
        if (node.Options.QuiesceAfter is not { } after) return;
        var rest = node.Quiescence;
        var isIdle = IsIdle(node);
        if (node.Leadership is { } leader)
        {
            // Who answers a later round knows that all is committed.
            if (!isIdle) (rest.BusyAt, rest.QuietFrom) = (node.Now.Monotonic, leader.Round + 1);
            rest.TellsOthers = isIdle && node.Now.Monotonic - rest.BusyAt >= after && MayQuiesce(node, leader);
            rest.IsQuiescent = rest.TellsOthers
                && leader.Peers.Values.All(peer => IsAway(node, peer) || Rests(node, peer.Node));
        }
        else
        {
            rest.TellsOthers = rest.IsQuiescent = isIdle && node.Role == RaftRole.Follower
                && node.Leader is { } known && Rests(node, known);
        }
    }

    /// <summary>Whether it matters to this node what the others' processes say.</summary>
    public static bool Listens(NodeState node) =>
        node.Options.QuiesceAfter is not null && (node.Quiescence.TellsOthers
            || (node.Role == RaftRole.Follower && node.Leader is { } leader && ReadsCoalesced(node, leader)
                && IsIdle(node)));

    /// <summary>Whose rest lets this node rest: for a follower the leader, for a leader all who are there.</summary>
    public static IEnumerable<NodeId> ReliesOn(NodeState node) =>
        node.Leadership is { } leader
            ? leader.Peers.Values.Where(peer => !IsAway(node, peer)).Select(peer => peer.Node)
        : node.Leader is { } known ? [known] : [];

    /// <summary>To whom this node's process says that it rests: to those who rely on that.</summary>
    public static IEnumerable<NodeId> ToldTo(NodeState node) => node.Quiescence.TellsOthers ? ReliesOn(node) : [];

    public static bool IsAway(NodeState node, Progress peer) =>
        node.Now.Monotonic - (peer.SpokeAt > peer.LastContact ? peer.SpokeAt : peer.LastContact)
            > node.Options.ElectionTimeoutMax;

    /// <summary>
    /// The leader's process sent this when the node had the whole log, all of it committed: as a heartbeat says it.
    /// </summary>
    static void OnLeader(NodeState node, PeerHeartbeat heartbeat)
    {
        if (heartbeat.Arrival.Latest <= node.LeaderContact) return;
        FollowerReplication.NoteContact(node, heartbeat.Arrival.Latest);
        node.Freshness.Heard(heartbeat.Arrival.Earliest, new EntryId(node.CommitIndex, node.Term));
        // Both times are of the leader's monotonic clock, by which the group clock goes.
        if (node.Quiescence.LeaderClock is { Clock: var clock, At: var at } && clock > TimeSpan.Zero && heartbeat.SentAt > at)
            GroupClock.OnHeard(node, clock + (heartbeat.SentAt - at));
    }

    // The follower had answered this leadership before it was told that it may rest.
    static void OnFollower(QuiescenceState rest, LeaderState leader, PeerHeartbeat heartbeat)
    {
        if (!rest.TellsOthers || !leader.Peers.TryGetValue(heartbeat.Node, out var peer)) return;
        peer.HeardBy(heartbeat.Arrival.Latest);
        peer.Followed(heartbeat.Arrival.Earliest);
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
    /// Each peer has all there is and can rest, or is away. Those who are there are a majority, or the leader must not
    /// sleep through the time in which it has to step down.
    /// </summary>
    static bool MayQuiesce(NodeState node, LeaderState leader) =>
        leader.Peers.Values.All(peer => peer is { Leaves: null, Transfer: null }
            && (IsAway(node, peer) || HasAll(node, peer)))
        && node.Quorum.Holds(voter => leader.Of(node, voter, true, peer => !IsAway(node, peer), false));

    static bool HasAll(NodeState node, Progress peer) =>
        peer.State == ProgressState.Replicate && peer.Match == node.Log.Last.Index
        && peer.AckedRound >= node.Quiescence.QuietFrom && peer.Machine == RaftMachineCondition.Healthy
        && !peer.IsRepairing && ReadsCoalesced(node, peer.Node);

    static bool ReadsCoalesced(NodeState node, NodeId peer) =>
        node.FormatsRead.GetValueOrDefault(peer, Formats.First) >= Formats.OwnLog;

    // In time for the node's own ticks to go on before anybody may stand for election.
    static bool Rests(NodeState node, NodeId peer)
    {
        foreach (var heartbeat in node.Quiescence.Heartbeats)
        {
            if (heartbeat.Node == peer) return node.Now.Monotonic - heartbeat.Arrival.Latest <= node.Options.CoalescedTimeout;
        }

        return false;
    }
}

internal sealed class QuiescenceState
{
    /// <summary>The node's process says so in its pulses.</summary>
    public bool TellsOthers { get; set; }

    /// <summary>The node needs few ticks, and a leader sends no heartbeats.</summary>
    public bool IsQuiescent { get; set; }

    /// <summary>Of peers that say that they rest.</summary>
    public IReadOnlyList<PeerHeartbeat> Heartbeats { get; set; } = [];

    /// <summary>When this leader last had work.</summary>
    public TimeSpan BusyAt { get; set; }

    /// <summary>The first round since then.</summary>
    public long QuietFrom { get; set; }

    /// <summary>The group clock at a moment of the leader's monotonic clock; forgotten with the term.</summary>
    public (TimeSpan Clock, TimeSpan At)? LeaderClock { get; set; }
}
