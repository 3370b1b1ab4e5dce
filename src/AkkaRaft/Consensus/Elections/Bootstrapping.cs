namespace AkkaRaft.Consensus;

/// <summary>
/// Guards a group's first election, which initial members with empty logs hold among themselves. If their cluster
/// exists already, that makes a second cluster of the same id, and both accept writes. So the election needs all
/// initial members, and a node that has seen a cluster with other initial members takes no part in it. Such a node
/// still follows a leader.
/// </summary>
internal static class Bootstrapping
{
    public static void OnClusterHeard(NodeState node, Effects effects)
    {
        node.HasHeardOfCluster = true;
        if (IsRefused(node) && node.Role != RaftRole.Follower)
            RoleChanges.BecomeFollower(node, node.Term, "its cluster exists already", effects);
    }

    /// <summary>
    /// With auto-join (nodes find their initial members themselves), the configuration is only in this node's memory
    /// until it wins an election and writes it to the log. That election is in a later term than any that a member knew
    /// before, so all messages of an earlier attempt's leader are stale.
    /// </summary>
    public static void OnBootstrap(NodeState node, Bootstrap bootstrap, Effects effects)
    {
        Invariant.Holds(node.Log.Last == EntryId.Zero);
        var term = bootstrap.Term > node.Term ? bootstrap.Term : node.Term;
        if (node.Role != RaftRole.Follower || term > node.Term)
            RoleChanges.BecomeFollower(node, term, "a bootstrap begins", effects);
        node.Configurations.Restart(LogIndex.Zero, bootstrap.Configuration);
        node.ElectionDeadline = node.Now.Monotonic;
    }

    /// <summary>
    /// Whether this node's campaign needs the vote of every initial member. A majority of empty logs may be wiped
    /// disks, while another member still has the group's data. That member votes for no empty log (Raft 5.4.1). With
    /// auto-join, all have agreed before the campaign.
    /// </summary>
    public static bool NeedsAllVotes(NodeState node) =>
        node.Log.Last == EntryId.Zero && node.Storage is not null && MemberStorages.IsBootstrapping(node);

    public static VoteOutcome CountAllVotes(NodeState node) =>
        node.Quorum.Voters.Any(node.VotesRefused.Contains) ? VoteOutcome.Lost
        : node.Quorum.Voters.All(node.VotesGranted.Contains) ? VoteOutcome.Won
        : VoteOutcome.Pending;

    public static bool IsRefused(NodeState node) => node.HasHeardOfCluster && node.Log.Last == EntryId.Zero;
}
