using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.ClusterLauncher.Live;

internal enum NodeMembership
{
    /// <summary>There is no leader to report the configuration.</summary>
    Unknown,

    /// <summary>It waits to be added, or was removed.</summary>
    None,

    Learner,

    Voter,
}

/// <summary>One row of the table. Only a leader has <paramref name="WritesPerSecond"/>.</summary>
internal sealed record NodeView(string Node, int? ProcessId, NodeProcessState State, RaftStatus? Status,
    double? WritesPerSecond, string LastEvent)
{
    public NodeMembership Membership { get; init; }

    public string Role => (Membership, Status) switch
    {
        (NodeMembership.None, not { Role: RaftRole.Leader }) => "no member",
        (_, null) => "?",
        (NodeMembership.Learner, { Role: RaftRole.Follower }) => "Learner",
        (_, { Role: var role }) => $"{role}",
    };
}
