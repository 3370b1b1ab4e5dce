namespace AkkaRaft.Consensus;

/// <summary>
/// Guards a group's first election, which initial members with empty logs hold among themselves. If their cluster
/// exists already, with other initial members, that makes a second cluster of the same id, and both accept writes. So a
/// node that has seen the existing one takes no part in such an election. It still follows a leader.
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

    public static bool IsRefused(NodeState node) => node.HasHeardOfCluster && node.Log.Last == EntryId.Zero;
}
