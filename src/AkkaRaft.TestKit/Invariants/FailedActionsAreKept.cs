namespace AkkaRaft.TestKit.Invariants;

/// <summary>A transaction consumes a timer's firing or an outbox result only by a success or a refusal.</summary>
internal sealed class FailedActionsAreKept : ClusterInvariant
{
    public override string Name => "Failed Actions Are Kept";

    public override string Section => "docs/timers.md";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is not AppendToLog append) return;
        foreach (var entry in append.Entries)
        {
            if (cluster.Transactions.Find(entry) is not { HasFailed: true, IsRefused: false } failed) continue;
            Holds(failed.Cause is not (TimerFired or DeliveryEnded { Error: null }), cluster,
                $"{node} appends entry {entry.Id}, which consumes {failed.Cause} although its handler has failed");
        }
    }
}
