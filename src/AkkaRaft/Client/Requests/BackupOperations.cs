namespace AkkaRaft.Client;

/// <summary>Asks a node for a snapshot. One backup has one request id, however often a node is asked.</summary>
internal sealed class BackupOperation(
    NodeId node, NodeAddress address, long requestId, bool mayWait, TimeSpan timeout, TimeSpan deadline)
    : NodeOperation<BackupReply>(node, address, timeout, deadline)
{
    string? _lastRefusal;

    /// <summary>False if the caller has named this replica.</summary>
    public bool IsForAnyNode { get; init; }

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new BackupRequest(cluster, group, requestId) { IsForAnyNode = IsForAnyNode };

    public override Exception Late(NodeAddress? at) => BackupErrors.NoWord(Node!.Value, at!, Timeout, _lastRefusal);

    protected override BackupReply? AnswerIn(INodeReply reply)
    {
        if (reply is not BackupReply backup || backup.RequestId != requestId) return null;
        if (backup.Outcome != BackupOutcome.NotNow || !mayWait) return backup;
        _lastRefusal = backup.Why;
        return null;
    }
}

/// <summary>Asks a node for a chunk of its snapshot.</summary>
internal sealed class BackupChunkOperation(
    NodeId node, NodeAddress address, long requestId, SnapshotName snapshot, long offset, int bytes, TimeSpan timeout,
    TimeSpan deadline)
    : NodeOperation<BackupChunk>(node, address, timeout, deadline)
{
    /// <summary>The disk may be slow: asked again sooner, the node would read the chunk twice.</summary>
    public override TimeSpan? AskAgainAfter => TimeSpan.FromSeconds(1);

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new BackupChunkRequest(cluster, group, requestId, snapshot, offset, bytes);

    public override Exception Late(NodeAddress? at) => BackupErrors.NoChunk(Node!.Value, at!, Timeout);

    protected override BackupChunk? AnswerIn(INodeReply reply) =>
        reply is BackupChunk chunk && chunk.RequestId == requestId
        && (chunk.IsGone || (chunk.Offset == offset && chunk.Bytes.Length == bytes)) ? chunk : null;
}
