using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>To the leader: compare the replicas. A node that only wants a check soon sends the id 0.</summary>
internal sealed record VerifyRequest(ClusterId Cluster, GroupId Group, long RequestId) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new VerifyReply(from, leader, RequestId, null);
}

/// <summary>Without a check the node does not lead, or no longer.</summary>
internal sealed record VerifyReply(NodeId From, LeaderHint Leader, long RequestId, RaftStateCheck? Check) : INodeReply;

/// <summary>
/// Rows of the state that a replica captured at a check's entry, by position: before the first difference, all
/// replicas have the same row at the same position.
/// </summary>
internal readonly record struct DigestRange(EntryId Check, long First, long Step, int Parts)
{
    public const int MaxParts = 256;

    public static DigestRange All(EntryId check) => new(check, 0, long.MaxValue, 1);
}

/// <summary>Leader to member, until it answers.</summary>
internal sealed record DigestRequest(ClusterId Cluster, GroupId Group, DigestRange Range) : IGroupRequest;

internal sealed record DigestReply(NodeId From, DigestRange Range) : INodeReply
{
    /// <summary>Why the node has no digest, as a phrase that continues "node 2"; then the rest is empty.</summary>
    public string? WhyNone { get; init; }

    public ulong Contracts { get; init; }

    /// <summary>Of the whole state.</summary>
    public long Rows { get; init; }

    /// <summary>One for each part.</summary>
    public IReadOnlyList<ulong> Hashes { get; init; } = [];

    /// <summary>Of the range's first row; null if the state ends before it.</summary>
    public string? Table { get; init; }

    public IReadOnlyList<byte> Key { get; init; } = [];
}

/// <summary>Client to a member, with one id until the end: replace your state by the source's.</summary>
internal sealed record ResyncRequest(ClusterId Cluster, GroupId Group, long RequestId, NodeId Source) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ResyncReply(from, RequestId, ResyncOutcome.Working, QuotedError.Short(why));
}

internal enum ResyncOutcome
{
    Working,
    Done,

    /// <summary>The node's state is as it was.</summary>
    Failed,
}

internal sealed record ResyncReply(NodeId From, long RequestId, ResyncOutcome Outcome, string Why) : INodeReply;
