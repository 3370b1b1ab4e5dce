namespace AkkaRaft.Hosting.Health;

/// <summary>Whether a new process would help: the node has failed for good, or its actors do not answer.</summary>
internal static class Liveness
{
    public static async Task<string?> WhyNot(RaftGroup? node, CancellationToken cancellationToken)
    {
        if (node is null) return null;   // the host is about to start it
        await node.GetProgress(cancellationToken).NoContext();
        return node.WhenStopped.IsCompleted && (await node.WhenStopped.NoContext()).Cause is { } cause
            ? $"Node {node.Settings.NodeId} has stopped: {cause.Message}"
            : null;
    }
}
