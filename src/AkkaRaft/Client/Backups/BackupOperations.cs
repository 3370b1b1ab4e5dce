namespace AkkaRaft.Client;

/// <summary>Asks a node for a snapshot. All polls for one snapshot have the same request id.</summary>
internal sealed class BackupOperation(NodeId node, NodeAddress address, long requestId, bool mayWait, bool isForAnyNode)
    : NodeOperation<BackupReply>(node, address)
{
    string? _lastRefusal;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new BackupRequest(cluster, group, requestId) { IsForAnyNode = isForAnyNode };

    public override Exception TimeoutError(NodeAddress? at) => Unreachable(_lastRefusal is not null
        ? $"could not provide a snapshot within {ClientErrors.In(Timeout)}: {_lastRefusal}"
        : $"did not answer within {ClientErrors.In(Timeout)}: it was asked for a snapshot at {at}");

    protected override BackupReply? AnswerIn(INodeReply reply)
    {
        if (reply is not BackupReply backup || backup.RequestId != requestId) return null;
        if (backup.Outcome != BackupOutcome.NotNow || !mayWait) return backup;
        _lastRefusal = backup.Why;
        return null;
    }
}

/// <summary>Asks a node for a chunk of its snapshot.</summary>
internal sealed class BackupChunkOperation(NodeId node, NodeAddress address, long requestId, SnapshotName snapshot,
    long offset, int bytes) : NodeOperation<BackupChunk>(node, address)
{
    /// <summary>An earlier retry would make a node with a slow disk read the chunk twice.</summary>
    public override TimeSpan? RetryInterval => TimeSpan.FromSeconds(1);

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new BackupChunkRequest(cluster, group, requestId, snapshot, offset, bytes);

    public override Exception TimeoutError(NodeAddress? at) =>
        Unreachable($"at {at} began to send its snapshot, then did not respond for {ClientErrors.In(Timeout)}");

    protected override BackupChunk? AnswerIn(INodeReply reply) =>
        reply is BackupChunk chunk && chunk.RequestId == requestId
        && (chunk.IsGone || (chunk.Offset == offset && chunk.Bytes.Length == bytes)) ? chunk : null;
}

/// <summary>Asks a node to replace its state, and polls until it has succeeded or failed.</summary>
internal sealed class ResyncOperation(NodeId node, NodeAddress address, NodeId source, long requestId)
    : NodeOperation<ResyncReply>(node, address)
{
    string _last = "It never answered.";

    // The request is repeated, and an earlier copy may have been allowed.
    protected override bool MayBeDone => true;

    public override Exception ClosedError => Unknown("before the client was closed");

    public override Exception TimeoutError(NodeAddress? at) => Unknown($"within {Phrase.Time(Timeout)}");

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new ResyncRequest(cluster, group, requestId, source);

    protected override ResyncReply? AnswerIn(INodeReply reply)
    {
        if (reply is not ResyncReply resync || resync.RequestId != requestId) return null;
        _last = resync.Why;
        return resync.Outcome == ResyncOutcome.Working ? null : resync;
    }

    OutcomeUnknownException Unknown(string when) => new($"Node {Node} did not finish its resync {when}. {_last} It "
        + "may still replace its state. Verify the replicas before you retry.");
}
