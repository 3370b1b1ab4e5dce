namespace AkkaRaft.Model;

/// <summary>
/// Asks what these committed commands, which threw at the sender, did at the receiver. Sent between a leader and a
/// member that reads format 6, and retried until it is answered. The commands are in log order.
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
