namespace AkkaRaft.Cluster;

/// <summary>A group that is attached to Akka.Cluster.</summary>
public sealed class RaftClusterGroup
{
    volatile RaftClusterStatus _status = RaftClusterStatus.Nothing;

    internal RaftClusterGroup(RaftGroup group, RaftClusterSettings settings)
    {
        Group = group;
        Settings = settings;
    }

    /// <summary>The group.</summary>
    public RaftGroup Group { get; }

    /// <summary>The settings that it was attached with.</summary>
    public RaftClusterSettings Settings { get; }

    /// <summary>Which members run its nodes, errors in their roles, and the membership autopilot's decision.</summary>
    public RaftClusterStatus Status => _status;

    internal void SetStatus(RaftClusterStatus status) => _status = status;
}
