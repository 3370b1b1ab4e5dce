namespace AkkaRaft.Consensus;

/// <summary>
/// Initial members with empty logs elect a first leader among themselves. If their cluster exists already, with another
/// list of initial members, that makes a second cluster of the same name, and both accept writes. So a node that has
/// heard of the existing one takes no part in such an election. It still follows a leader.
/// </summary>
internal static class Bootstrapping
{
    public static void OnClusterHeard(NodeState node, Effects effects)
    {
        node.HasHeardOfCluster = true;
        if (IsRefused(node) && node.Role != RaftRole.Follower)
            RoleChanges.BecomeFollower(node, node.Term, "its cluster exists already", effects);
    }

    public static bool IsRefused(NodeState node) => node.HasHeardOfCluster && node.Log.Last == EntryId.Zero;
}
