namespace AkkaRaft.Model;

/// <summary>
/// Asks what these committed commands, which threw at the sender, did at the receiver. Sent between a leader and a
/// member that reads format 6, and retried until it is answered. The commands are in log order.
/// </summary>
internal sealed record OutcomeRequest(
    ClusterId Cluster, GroupId Group, NodeId From, Term Term, IReadOnlyList<LogIndex> Commands) : IGroupRequest;

/// <summary>For those commands of a request that the node can answer by now, in log order.</summary>
internal sealed record OutcomeReply(
    NodeId From, Term Term, IReadOnlyList<(LogIndex Command, ReplicaOutcome Outcome)> Outcomes) : INodeReply;

internal enum ReplicaOutcome
{
    /// <summary>It threw there too, or wrote nothing.</summary>
    Unchanged,
    Changed,

    /// <summary>The replica has passed it by a snapshot, or too long ago.</summary>
    Forgotten,

    /// <summary>The replica's own state is suspect, or its release cannot be asked.</summary>
    Abstained,
}
