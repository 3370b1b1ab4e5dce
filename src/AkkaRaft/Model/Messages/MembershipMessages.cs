using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client to leader: replace the configuration at <paramref name="Expected"/> (Raft 6).</summary>
internal sealed record MembershipRequest(
    ClusterId Cluster, GroupId Group, long RequestId, IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners,
    LogIndex Expected) : IRefusable
{
    public JointUse Joint { get; init; }

    /// <summary>Make the change even if a majority is unreachable or lacks the log.</summary>
    public bool Force { get; init; }

    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new MembershipReply(from, leader, RequestId, MembershipOutcome.NotLeader, LogIndex.Zero,
            QuotedError.Short(why));
}

/// <summary>Node to client: the outcome of a membership change, and the current configuration's index.</summary>
internal sealed record MembershipReply(NodeId From, LeaderHint Leader, long RequestId, MembershipOutcome Outcome,
    LogIndex Index, string Why) : INodeReply;
