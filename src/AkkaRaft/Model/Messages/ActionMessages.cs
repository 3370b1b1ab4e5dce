using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>An operator's order: the projection continues after this offset.</summary>
/// <param name="Name">The projection.</param>
/// <param name="Journal">The group of its journal; empty if it has a single source.</param>
/// <param name="Offset">The last event that counts as handled; 0 for none.</param>
/// <param name="Id">Random, and stored with the position, so that a retry does not move the projection back.</param>
internal sealed record ProjectionOffset(string Name, string Journal, long Offset, ulong Id);

/// <summary>
/// Client to leader: list timers or outbox messages from a key on, resume or drop some, set a projection's offset, or
/// begin a purge.
/// </summary>
internal sealed record ActionsRequest(ClusterId Cluster, GroupId Group, long RequestId, bool OfOutbox) : IRefusable
{
    public ReadOnlyMemory<byte> From { get; init; }

    public ActionOrder? Order { get; init; }

    public ProjectionOffset? Offset { get; init; }

    /// <summary>If not zero, the leader appends a <see cref="Purged"/> note, and reports its index.</summary>
    public LogIndex PurgeThrough { get; init; }

    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ActionsReply(from, leader, RequestId) { IsRefused = true };
}

/// <summary>Node to client: the page of timers or outbox messages, or how many were resumed or dropped.</summary>
internal sealed record ActionsReply(NodeId From, LeaderHint Leader, long RequestId) : INodeReply
{
    /// <summary>Whether the node refused the request because it is not the leader.</summary>
    public bool IsRefused { get; init; }

    /// <summary>The serialized timers or messages of this page; empty after the last page.</summary>
    public IReadOnlyList<byte[]> Rows { get; init; } = [];

    /// <summary>The group clock: the replicated time that the log carries, by which delays expire.</summary>
    public TimeSpan Clock { get; init; }

    /// <summary>The leader's wall clock.</summary>
    public long UtcTicks { get; init; }

    /// <summary>How many timers or messages the request resumed or dropped.</summary>
    public long Changed { get; init; }
}

/// <summary>
/// Client to any node: a long poll of a change feed. The node replies as soon as it has changes after the position, and
/// otherwise after <see cref="FeedProtocol.LongestWait"/>.
/// </summary>
internal sealed record ChangesRequest(
    ClusterId Cluster, GroupId Group, long Reader, string Feed, ulong History, ActionOrdinal After) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ChangesReply(from, Reader, After, ChangesOutcome.Unavailable);
}

/// <summary>Whether a node could read the requested changes of a feed, and if not, why.</summary>
internal enum ChangesOutcome
{
    Read,

    /// <summary>The node lags, has no leader or has too many readers. Ask another one.</summary>
    Unavailable,
    Trimmed,
    OtherHistory,
    UnknownFeed,
    TooLarge,
}

/// <summary>Node to client: the changes that directly follow a position. Several replies may follow.</summary>
internal sealed record ChangesReply(NodeId From, long Reader, ActionOrdinal After, ChangesOutcome Outcome) : INodeReply
{
    public ulong History { get; init; }

    public IReadOnlyList<byte[]> Rows { get; init; } = [];

    /// <summary>Another reply follows.</summary>
    public bool HasMore { get; init; }
}

/// <summary>Follower to leader, each second while it has readers or watchers: announce commits at once.</summary>
internal sealed record ReadersWaiting(ClusterId Cluster, GroupId Group) : IGroupRequest;

/// <summary>
/// Former leader to leader, from wire format version 6: delivering this outbox message did not crash me. Without this
/// report, the attempt counts as a crash.
/// </summary>
internal sealed record AttemptSurvived(ClusterId Cluster, GroupId Group, ActionOrdinal Message) : IGroupRequest;

/// <summary>Any member to a voter: asks for its wall clock. The reply repeats <c>AskedAt</c>.</summary>
internal sealed record ClockRequest(ClusterId Cluster, GroupId Group, long? AskedAt = null) : IGroupRequest;

/// <summary>The voter's wall clock, in reply to a <see cref="ClockRequest"/>.</summary>
internal sealed record ClockReply(NodeId From, long UtcTicks, long? AskedAt = null) : INodeReply;

/// <summary>Timing that the readers of a change feed and the nodes must agree on.</summary>
internal static class FeedProtocol
{
    /// <summary>
    /// How long a node holds a <see cref="ChangesRequest"/>. Then an empty reply tells the reader that the node is
    /// alive, and whether it has a leader.
    /// </summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);
}
