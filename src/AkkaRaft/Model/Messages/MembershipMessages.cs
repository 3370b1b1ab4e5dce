using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Client to leader: change the configuration of index <paramref name="Expected"/> to these members (Raft 6).
/// </summary>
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

/// <summary>The index is that of the configuration in force.</summary>
internal sealed record MembershipReply(NodeId From, LeaderHint Leader, long RequestId, MembershipOutcome Outcome,
    LogIndex Index, string Why) : INodeReply;
