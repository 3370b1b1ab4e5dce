using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client to leader: compare the replicas' states. A follower asks too, with request id 0.</summary>
internal sealed record VerifyRequest(ClusterId Cluster, GroupId Group, long RequestId) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new VerifyReply(from, leader, RequestId, null);
}

/// <summary>Node to client: the result of the comparison; null if the node is not the leader.</summary>
internal sealed record VerifyReply(NodeId From, LeaderHint Leader, long RequestId, RaftStateCheck? Check) : INodeReply;

/// <summary>
/// Rows to hash in a check (a comparison of the replicas' states at one entry), by position. Before the first
/// difference, all replicas have the same row at the same position.
/// </summary>
internal readonly record struct DigestRange(EntryId Check, long First, long Step, int Parts)
{
    public const int MaxParts = 256;

    /// <summary>Whether the rows of tables are hashed as they are stored, without decoding; from format 7 on.</summary>
    public bool IsOfBytes { get; init; }

    public static DigestRange All(EntryId check) => new(check, 0, long.MaxValue, 1);
}

/// <summary>Leader to member: hash these rows of your state. Retried until it is answered.</summary>
internal sealed record DigestRequest(ClusterId Cluster, GroupId Group, DigestRange Range) : IGroupRequest;

/// <summary>Member to leader: the hashes of the requested rows, to compare with other members'.</summary>
internal sealed record DigestReply(NodeId From, DigestRange Range) : INodeReply
{
    /// <summary>Why the node has no digest, as a phrase that continues "node 2"; then the rest is empty.</summary>
    public string? WhyNone { get; init; }

    public ulong Contracts { get; init; }

    /// <summary>The number of rows in the whole state.</summary>
    public long Rows { get; init; }

    /// <summary>One hash for each part of the range.</summary>
    public IReadOnlyList<ulong> Hashes { get; init; } = [];

    /// <summary>The table of the range's first row; null if the state ends before it.</summary>
    public string? Table { get; init; }

    public IReadOnlyList<byte> Key { get; init; } = [];
}

/// <summary>Client to member: replace your state by the source's. Each poll has the same request id.</summary>
internal sealed record ResyncRequest(ClusterId Cluster, GroupId Group, long RequestId, NodeId Source) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ResyncReply(from, RequestId, ResyncOutcome.Working, QuotedError.Short(why));
}

internal enum ResyncOutcome
{
    Working,
    Done,

    /// <summary>The resync failed, and the node's state is unchanged.</summary>
    Failed,
}

/// <summary>Member to client: whether its state is replaced yet, and if not, why.</summary>
internal sealed record ResyncReply(NodeId From, long RequestId, ResyncOutcome Outcome, string Why) : INodeReply;
