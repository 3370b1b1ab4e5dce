namespace AkkaRaft.Consensus;

/// <summary>Raises the commit index (Raft 5.3), which is never lowered (B33), and applies the new entries.</summary>
internal static class Commitment
{
    public static void RaiseTo(NodeState node, LogIndex index, Effects effects)
    {
        if (index <= node.CommitIndex) return;
        Invariant.Holds(index <= node.Log.Last.Index);
        Invariant.Holds(node.Role == RaftRole.Leader || index <= node.Log.Durable);
        node.CommitIndex = index;
        node.LastCommit = node.Now.Monotonic;
        MachineFeed.Feed(node, effects);
    }
}
