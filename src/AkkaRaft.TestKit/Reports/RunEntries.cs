using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Reports;

/// <summary>A row of the timeline on a run's <see cref="HtmlPage"/>: nodes from 0, then clients.</summary>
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

/// <summary>A node's state at one moment. A paused node keeps its role.</summary>
/// <remarks><c>Last</c> is the last entry of its log, which might not be on disk yet.</remarks>
internal readonly record struct NodeSample(
    NodeCondition Condition, Term Term, Lane? Leader, EntryId Last, LogIndex Durable, LogIndex Commit,
    LogIndex Applied);

internal enum FaultKind
{
    Crash,

    Restart,

    Pause,

    /// <summary>Links are cut, in one or both directions.</summary>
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

/// <summary>A message on the timeline. <paramref name="End"/> is null while in flight.</summary>
internal record struct MessageRow(TimeSpan Sent, TimeSpan? End, Lane From, Lane To, string Kind, string Text,
    MessageFate Fate, bool IsCopy);

/// <summary>A fault. <paramref name="End"/> is null while it lasts, and equals Begin if it has no duration.</summary>
internal record struct FaultRow(FaultKind Kind, TimeSpan Begin, TimeSpan? End, Lane? Node, string Text,
    IReadOnlyList<LaneLink> Cut);

internal readonly record struct LaneLink(Lane From, Lane To);

/// <summary>A journal write on the timeline. <paramref name="End"/> is null while in flight.</summary>
internal record struct WriteRow(TimeSpan Begin, TimeSpan? End, Lane Node, string Text, WriteOutcome Outcome);

/// <summary>Any other line of the trace.</summary>
internal readonly record struct NoteRow(TimeSpan At, Lane? Lane, string Text);

internal readonly record struct PhaseRow(TimeSpan At, string Name);
