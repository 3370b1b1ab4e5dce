using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Reports;

/// <summary>Nodes from 0, then clients.</summary>
internal readonly record struct Lane(int Value);

/// <summary>A node's role, or why it has none.</summary>
internal enum NodeCondition
{
    /// <summary>Crashed or not started; only its disk counts.</summary>
    Down,

    Recovering,

    Follower,

    PreCandidate,

    Candidate,

    Leader,

    Stopping,

    InstallingSnapshot,
}

/// <summary><c>Last</c> may not be durable. A paused node keeps its role.</summary>
internal readonly record struct NodeSample(
    NodeCondition Condition, Term Term, Lane? Leader, EntryId Last, LogIndex Durable, LogIndex Commit,
    LogIndex Applied);

internal enum FaultKind
{
    /// <summary>Unacknowledged writes may be lost.</summary>
    Crash,

    Restart,

    /// <summary>As in a garbage collection.</summary>
    Pause,

    /// <summary>In one or both directions.</summary>
    Cut,

    /// <summary>Links lose, delay or duplicate messages.</summary>
    Network,

    /// <summary>The disk is slow, fails or rejects.</summary>
    Disk,

    /// <summary>A clock jumps or changes its rate.</summary>
    Clock,

    /// <summary>All faults end.</summary>
    Heal,
}

internal enum WriteOutcome
{
    /// <summary>In flight when the run ended.</summary>
    Pending,

    /// <summary>Stored and acknowledged.</summary>
    Durable,

    /// <summary>Reported as failed or rejected.</summary>
    Failed,

    /// <summary>The node crashed first.</summary>
    Interrupted,
}

internal readonly record struct SampleRow(TimeSpan At, Lane Node, NodeSample Sample);

/// <summary><paramref name="End"/> is null while in flight.</summary>
internal record struct MessageRow(TimeSpan Sent, TimeSpan? End, Lane From, Lane To, string Kind, string Text,
    MessageFate Fate, bool IsCopy);

/// <summary><paramref name="End"/> is null while it lasts, and equals <paramref name="Begin"/> for a moment.</summary>
internal record struct FaultRow(FaultKind Kind, TimeSpan Begin, TimeSpan? End, Lane? Node, string Text,
    IReadOnlyList<LaneLink> Cut);

internal readonly record struct LaneLink(Lane From, Lane To);

/// <summary><paramref name="End"/> is null while in flight.</summary>
internal record struct WriteRow(TimeSpan Begin, TimeSpan? End, Lane Node, string Text, WriteOutcome Outcome);

/// <summary>Any other line of the trace.</summary>
internal readonly record struct NoteRow(TimeSpan At, Lane? Lane, string Text);

internal readonly record struct PhaseRow(TimeSpan At, string Name);
