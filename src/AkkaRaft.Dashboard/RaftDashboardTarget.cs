namespace AkkaRaft.Dashboard;

/// <summary>Where a button of the page was pressed.</summary>
/// <param name="Cluster">The group's cluster.</param>
/// <param name="Group">The group.</param>
public sealed record RaftDashboardTarget(ClusterId Cluster, GroupId Group)
{
    /// <summary>The node beside which the button is; null for a command without
    /// <see cref="RaftDashboardCommand.NeedsNode"/>. It may have left the group since.</summary>
    public NodeId? Node { get; init; }
}
