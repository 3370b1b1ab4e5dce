using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Sends committed entries and ready queries to the state machine, and its progress to the core.</summary>
internal sealed class ApplyDriver(NodeContext context, ActiveNode node, PendingWrites writes, LogLookahead lookahead)
    : INodeFeature
{
    public bool OnEffect(Effect effect)
    {
        if (effect is not ApplyCommitted apply) return false;
        var entries = writes.Annotate(apply.Entries);
        lookahead.Annotate(entries, node.State);
        context.Machine.Apply(entries);
        return true;
    }

    public void AfterEffects() => context.Machine.RunQueries();

    public void OnApplied(EntriesApplied applied)
    {
        context.Metrics.Applied(applied.UpTo - node.State.Applied);
        node.Step(new Applied(applied.UpTo)
        {
            HasDeadlines = applied.HasDeadlines, StateBytes = applied.StateBytes ?? 0,
            Obsolete = applied.Output?.UpgradedAt ?? LogIndex.Zero,
        });
    }
}
