namespace AkkaRaft;

/// <summary>Options of a backup.</summary>
public sealed record RaftBackupOptions
{
    /// <summary>The defaults: any node may send the snapshot, and no file is overwritten.</summary>
    public static readonly RaftBackupOptions Default = new();

    /// <summary>
    /// The member that sends the snapshot. Default: an up-to-date learner or follower, or else the leader.
    /// </summary>
    public NodeId? From { get; init; }

    /// <summary>Whether a complete backup may replace a file. Default: false.</summary>
    public bool Overwrite { get; init; }
}

/// <summary>The progress of a backup.</summary>
/// <param name="Node">The sending node. If it fails, the backup restarts with another one.</param>
/// <param name="Bytes">Bytes of state written.</param>
/// <param name="TotalBytes">Size of the state; 0 while the node takes its snapshot.</param>
public readonly record struct RaftBackupProgress(NodeId Node, long Bytes, long TotalBytes);
