using Akka.Cluster;

namespace AkkaRaft.Cluster;

/// <summary>A cluster member that runs a node of the group.</summary>
/// <param name="Id">The node id that one of its roles names, such as <c>raft-node-3</c>.</param>
/// <param name="Address">Canonical, <c>host:port</c>.</param>
/// <param name="Status">Its status in the cluster.</param>
/// <param name="IsReachable">As this node's cluster sees it.</param>
/// <param name="IsLearner">Whether it has the <see cref="RaftClusterSettings.LearnerRole"/>.</param>
public sealed record RaftClusterMember(NodeId Id, string Address, MemberStatus Status, bool IsReachable,
    bool IsLearner);

/// <summary>A group's state in Akka.Cluster, as this node sees it.</summary>
public sealed record RaftClusterStatus : IPortableData
{
    internal static readonly RaftClusterStatus Nothing = new();

    /// <summary>Members with a node, ordered by id, without ids that two members claim.</summary>
    public IReadOnlyList<RaftClusterMember> Members { get; init; } = [];

    /// <summary>Errors in members' roles: ids claimed twice, or missing.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Whether this node's cluster member is leaving.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The autopilot's latest decision; null if it is off or has not run yet.</summary>
    public RaftAutopilotDecision? LastDecision { get; init; }

    /// <summary>The time of <see cref="LastDecision"/>, by the node's wall clock.</summary>
    public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>The last change that this node's autopilot requested.</summary>
    public RaftAutopilotResult? LastAction { get; init; }

    /// <summary>One line for a log.</summary>
    public override string ToString()
    {
        var members = Members.Select(member => $"{member.Id}={member.Address} "
            + $"({member.Status}{(member.IsReachable ? "" : ", unreachable")}{(member.IsLearner ? ", learner" : "")})");
        var text = new StringBuilder($"members {(Members.Count == 0 ? "none" : string.Join(", ", members))}");
        if (IsLeaving) text.Append("; this one is leaving");
        if (Problems.Count > 0) text.Append($"; problems: {string.Join("; ", Problems)}");
        if (LastDecision is { } decision)
            text.Append($"; autopilot: {decision.Action?.What ?? "nothing to do"}, {decision.Reason}");
        if (LastAction is not { } action) return text.ToString();
        var outcome = !action.IsOver ? "in progress"
            : action.Failure is { } failure ? $"failed: {failure.Message}"
            : "made";
        return text.Append($"; last change: {action.Action.What}, {outcome}").ToString();
    }
}

/// <summary>The changes that the autopilot, which manages a group's members automatically, can make.</summary>
public enum RaftAutopilotActionKind
{
    /// <summary>Puts a member's new address into the configuration.</summary>
    Move,

    /// <summary>Replaces a dead voter by a learner.</summary>
    Replace,

    /// <summary>Makes learners voters.</summary>
    Promote,

    /// <summary>Adds a node as a learner.</summary>
    Add,

    /// <summary>Removes a dead member.</summary>
    Remove,
}

/// <summary>One membership change.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="What">A description of the change.</param>
/// <param name="Change">The new members. It has no effect unless the configuration is still the one that the autopilot
/// saw.</param>
public sealed record RaftAutopilotAction(RaftAutopilotActionKind Kind, string What, RaftMembershipChange Change);

/// <summary>An autopilot's decision.</summary>
/// <param name="Action">Null for no change.</param>
/// <param name="Reason">Why, or what the autopilot waits for.</param>
public sealed record RaftAutopilotDecision(RaftAutopilotAction? Action, string Reason);

/// <summary>A membership change that the autopilot requested, and its outcome.</summary>
/// <param name="Action">The change.</param>
/// <param name="Reason">Why.</param>
/// <param name="IsOver">Whether it has ended.</param>
/// <param name="Failure">Null if it is complete or in progress; else it failed, or its outcome is unknown.</param>
public sealed record RaftAutopilotResult(RaftAutopilotAction Action, string Reason, bool IsOver, Exception? Failure);
