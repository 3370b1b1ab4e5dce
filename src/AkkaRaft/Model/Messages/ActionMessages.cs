using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>To the leader: a page of timers or outbox messages from a key on, or an operator's order.</summary>
internal sealed record ActionsRequest(ClusterId Cluster, GroupId Group, long RequestId, bool OfOutbox) : IRefusable
{
    public ReadOnlyMemory<byte> From { get; init; }

    public ActionOrder? Order { get; init; }

    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ActionsReply(from, leader, RequestId) { IsRefused = true };
}

internal sealed record ActionsReply(NodeId From, LeaderHint Leader, long RequestId) : INodeReply
{
    /// <summary>The node does not lead, or no longer.</summary>
    public bool IsRefused { get; init; }

    /// <summary>None after the last page.</summary>
    public IReadOnlyList<byte[]> Rows { get; init; } = [];

    /// <summary>The group clock.</summary>
    public TimeSpan Clock { get; init; }

    /// <summary>The leader's wall clock.</summary>
    public long UtcTicks { get; init; }

    /// <summary>How many an order has affected.</summary>
    public long Changed { get; init; }
}

/// <summary>
/// To any node. It answers as soon as it has changes after this position, and otherwise after
/// <see cref="FeedProtocol.LongestWait"/>.
/// </summary>
internal sealed record ChangesRequest(
    ClusterId Cluster, GroupId Group, long Reader, string Feed, ulong History, ActionOrdinal After) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new ChangesReply(from, Reader, After, ChangesOutcome.Unavailable);
}

internal enum ChangesOutcome
{
    Read,

    /// <summary>Another node may know more.</summary>
    Unavailable,
    Trimmed,
    OtherHistory,
    UnknownFeed,
    TooLarge,
}

/// <summary>The changes that directly follow a position. A request can have several replies in a row.</summary>
internal sealed record ChangesReply(NodeId From, long Reader, ActionOrdinal After, ChangesOutcome Outcome) : INodeReply
{
    public ulong History { get; init; }

    public IReadOnlyList<byte[]> Rows { get; init; } = [];

    /// <summary>Another reply follows.</summary>
    public bool HasMore { get; init; }
}

/// <summary>Follower to leader, each second while it has readers of a feed: announce commits at once.</summary>
internal sealed record ReadersWaiting(ClusterId Cluster, GroupId Group) : IGroupRequest;

/// <summary>From format 6, former leader to leader: my attempt at this message has not crashed my process.</summary>
internal sealed record AttemptSurvived(ClusterId Cluster, GroupId Group, ActionOrdinal Message) : IGroupRequest;

/// <summary>Leader to voter, while a timer waits for a time of day.</summary>
internal sealed record ClockRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

internal sealed record ClockReply(NodeId From, long UtcTicks) : INodeReply;

/// <summary>Timing that the readers of a change feed and the nodes must agree on.</summary>
internal static class FeedProtocol
{
    /// <summary>
    /// How long a node holds a <see cref="ChangesRequest"/>. Then an empty reply tells the reader that the node is
    /// alive, and whether it has a leader.
    /// </summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);
}
