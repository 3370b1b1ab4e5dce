namespace AkkaRaft.Dashboard;

/// <summary>The group and node for which a <see cref="RaftDashboardCommand"/> was invoked.</summary>
/// <param name="Cluster">The group's cluster.</param>
/// <param name="Group">The group.</param>
public sealed record RaftDashboardTarget(ClusterId Cluster, GroupId Group)
{
    /// <summary>The node beside which the button is; null for a command without
    /// <see cref="RaftDashboardCommand.NeedsNode"/>. It may have left the group since.</summary>
    public NodeId? Node { get; init; }
}
