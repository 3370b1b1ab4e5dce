namespace AkkaRaft.Hosting.Health;

/// <summary>The liveness check. It fails if the node has failed permanently, or its actors do not respond.</summary>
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
