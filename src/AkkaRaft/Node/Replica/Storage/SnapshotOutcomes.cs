namespace AkkaRaft.Node;

/// <summary>How the node's last work on snapshots has ended. It survives an internal restart.</summary>
internal sealed class SnapshotOutcomes
{
    /// <summary>Why the last snapshot failed; null after one that succeeded.</summary>
    public string? Error { get; set; }

    /// <summary>How the last resync ended. A successful one restarts the node.</summary>
    public ResyncReply? LastResync { get; set; }
}
