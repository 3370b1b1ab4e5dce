namespace AkkaRaft.Model;

/// <summary>
/// Asks whether these committed commands, whose handlers threw at the sender, changed the receiver's state. Sent
/// between a leader and a member that reads wire format version 6, and retried until it is answered. The commands are
/// in log order.
/// </summary>
internal sealed record OutcomeRequest(
    ClusterId Cluster, GroupId Group, NodeId From, Term Term, IReadOnlyList<LogIndex> Commands) : IGroupRequest;

/// <summary>Replies to an <see cref="OutcomeRequest"/>: the outcomes known so far, in log order.</summary>
internal sealed record OutcomeReply(
    NodeId From, Term Term, IReadOnlyList<(LogIndex Command, ReplicaOutcome Outcome)> Outcomes) : INodeReply;

/// <summary>What a command did to one replica's state.</summary>
internal enum ReplicaOutcome
{
    /// <summary>The handler threw on this replica too, or wrote nothing.</summary>
    Unchanged,
    Changed,

    /// <summary>Unknown: the replica skipped the command by a snapshot, or applied it too long ago.</summary>
    Forgotten,

    /// <summary>The replica's own state is suspect, or its release cannot be asked.</summary>
    Abstained,
}
