using System.ComponentModel;

namespace AkkaRaft;

/// <summary>What a node has done since it started. It keeps this in memory: a restart forgets it.</summary>
/// <param name="Node">The node.</param>
/// <param name="StartedAt">Its start by its own wall clock, in whole milliseconds.</param>
/// <param name="Uptime">The time since then, by its monotonic clock.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftActivity(NodeId Node, DateTimeOffset StartedAt, TimeSpan Uptime) : IPortableData
{
    /// <summary>The last 100 events at most, the newest last. The most frequent kind is evicted first.</summary>
    public IReadOnlyList<RaftHappening> Happenings { get; init; } = [];

    /// <summary>Counts and latencies of its clients' commands.</summary>
    internal RaftTraffic Traffic { get; init; } = new();

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>An event in a node's activity log.</summary>
/// <param name="Number">
/// From 1 since the node's start. A repeated event keeps its number, and gets another time and text.
/// </param>
/// <param name="At">When, by the node's wall clock, in whole milliseconds.</param>
/// <param name="Kind">What it is about.</param>
/// <param name="Text">One sentence.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftHappening(long Number, DateTimeOffset At, RaftHappeningKind Kind, string Text)
{
    /// <summary>The leader whom the node has found, perhaps itself; null for all other events.</summary>
    public NodeId? Leader { get; init; }

    /// <summary>The term of <see cref="Leader"/>.</summary>
    public Term? Term { get; init; }

    /// <summary>For a membership change, its entry's index, which is the same at each node; else null.</summary>
    public LogIndex? MembersSince { get; init; }
}

/// <summary>What an event is about.</summary>
public enum RaftHappeningKind
{
    /// <summary>Who leads (Raft 5.2).</summary>
    Election,

    /// <summary>The members of the group (Raft 6).</summary>
    Member,

    /// <summary>A snapshot (Raft 7).</summary>
    Snapshot,

    /// <summary>Commands that were refused, or whose outcome is unknown.</summary>
    Request,

    /// <summary>The node's journals.</summary>
    Disk,

    /// <summary>The connection to another node.</summary>
    Peer,

    /// <summary>The node's start and stop, and kinds that only newer releases know.</summary>
    Node,
}

/// <summary>Counts and latencies of the commands that a node has handled as leader since it started.</summary>
internal sealed record RaftTraffic : IPortableData
{
    /// <summary>Commands that the node committed as the leader.</summary>
    public long Committed { get; init; }

    /// <summary>Commands that it refused, definitely not applied.</summary>
    public long Refused { get; init; }

    /// <summary>Commands that were in its log when it lost its leadership.</summary>
    public long Unknown { get; init; }

    /// <summary>
    /// How long the committed ones took from the leader's append to the commit; ordered, without empty buckets.
    /// </summary>
    public IReadOnlyList<RaftTimeCount> CommitTimes { get; init; } = [];

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>One bucket of a latency histogram.</summary>
/// <param name="UpTo">The bucket's upper bound. It begins where the previous one ends.</param>
/// <param name="Count">How many.</param>
internal readonly record struct RaftTimeCount(TimeSpan UpTo, long Count);
