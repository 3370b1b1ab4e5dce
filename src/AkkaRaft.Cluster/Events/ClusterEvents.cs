using AkkaRaft.Events;

namespace AkkaRaft.Cluster.Events;

/// <summary><see cref="RaftClusterStatus.Problems"/> has changed.</summary>
/// <param name="Problems">Empty when none is left.</param>
public sealed record ClusterProblemsChanged(IReadOnlyList<string> Problems) : RaftEvent
{
    /// <summary>One line for a log.</summary>
    public override string ToString() =>
        $"node {Node} of group {Group}: "
        + (Problems.Count == 0 ? "the roles of the cluster's members are valid again" : string.Join("; ", Problems));
}

/// <summary>This node's autopilot, which manages the group's members automatically, requests a change.</summary>
/// <param name="Action">The change.</param>
/// <param name="Reason">Why.</param>
public sealed record AutopilotActs(RaftAutopilotAction Action, string Reason) : RaftEvent;

/// <summary>A change by the autopilot is committed.</summary>
/// <param name="Action">The change.</param>
/// <param name="Configuration">The group's members now.</param>
public sealed record AutopilotActed(RaftAutopilotAction Action, RaftConfiguration Configuration) : RaftEvent;

/// <summary>A change by the autopilot failed, or its outcome is unknown. The autopilot decides again later.</summary>
/// <param name="Action">The change.</param>
/// <param name="Cause">Why.</param>
public sealed record AutopilotFailed(RaftAutopilotAction Action, Exception Cause) : RaftEvent;
