namespace AkkaRaft.TestKit.Invariants;

/// <summary>A command whose handler was stopped fails, and has no effect, even if it caught the stop.</summary>
internal sealed class StoppedHandlersChangeNothing : ClusterInvariant
{
    public override string Name => "Stopped Handlers Change Nothing";

    public override string Section => "docs/state-machines.md";

    public override void OnStopped(NodeView node, EvaluatedTransaction transaction, ClusterView cluster) =>
        Holds(transaction is { HasFailed: true, HasEffects: false, Result: null }, cluster,
            $"{node} has stopped a handler, and its transaction has writes or a result, or is no failure");
}
