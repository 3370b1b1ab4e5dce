namespace AkkaRaft;

/// <summary>What a check found in one node's data, and what the node will do at its next start.</summary>
/// <param name="Cluster">The node's cluster.</param>
/// <param name="Group">Its group.</param>
/// <param name="Node">The node.</param>
/// <param name="Outcome">The outcome, which also reflects <see cref="RaftOfflineJournal.Damage" /> in its
/// journals.</param>
internal sealed record RaftOfflineCheck(ClusterId Cluster, GroupId Group, NodeId Node, RaftCheckOutcome Outcome)
    : IPortableData
{
    /// <summary>What is corrupt or missing besides its journals: snapshots, and the small files.</summary>
    public IReadOnlyList<string> Corruption { get; init; } = [];

    /// <summary>One line for a log, with what to do.</summary>
    public override string ToString() => $"node {Node} of group {Group} in cluster {Cluster}: "
        + string.Concat(Corruption.Select(fault => $"{fault}; ")) + Outcome switch
        {
            RaftCheckOutcome.Intact => "intact",
            RaftCheckOutcome.RepairsLocally => "nothing is lost: the node repairs this by itself when it next reads it",
            RaftCheckOutcome.RepairsFromPeers =>
                "the node repairs itself when it next reads this, and gets what it has lost from the group's leader",
            _ => "the node cannot repair this, and does not start, or stops when it reads it. "
                + (Outcome == RaftCheckOutcome.NeedsRecovery
                    ? Storage.Remedies.OfCorruption
                    : Storage.Remedies.OfLostEnd),
        };
}

/// <summary>What a node does with its data at its next start.</summary>
internal enum RaftCheckOutcome
{
    /// <summary>Nothing is corrupt.</summary>
    Intact,

    /// <summary>The node has another copy of all that is corrupt.</summary>
    RepairsLocally,

    /// <summary>It starts, and needs a leader to get back what it has lost.</summary>
    RepairsFromPeers,

    /// <summary>It does not start. <see cref="RaftOfflineNode.Recover"/> can keep what is intact.</summary>
    NeedsRecovery,

    /// <summary>It does not start: it needs a copy of its data or a backup, or must be replaced.</summary>
    NeedsReplacement,
}
