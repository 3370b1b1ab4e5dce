using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Sends committed entries to the state machine, and its progress to the core.</summary>
internal sealed class ApplyDriver(NodeContext context, ActiveNode node, PendingWrites writes, LogLookahead lookahead,
    DeterministicReplica deterministic) : INodeFeature
{
    public bool OnEffect(Effect effect)
    {
        if (effect is not ApplyCommitted apply) return false;
        var entries = writes.Annotate(apply.Entries);
        lookahead.Annotate(entries, node.State);
        // Always 0 in a transactional group, whose entries go to the machine as one batch.
        var checkedPart = deterministic.Prepare(entries);
        if (checkedPart > 0) context.Machine.Apply(entries[..checkedPart]);
        if (checkedPart < entries.Length) context.Machine.Apply(checkedPart == 0 ? entries : entries[checkedPart..]);
        return true;
    }

    public void OnApplied(EntriesApplied applied)
    {
        context.Machine.TimePerEntry = applied.TimePerEntry;
        context.Metrics.Applied(applied.UpTo - node.State.Applied);
        node.Step(new Applied(applied.UpTo)
        {
            HasDeadlines = applied.HasDeadlines, StateBytes = applied.StateBytes ?? 0,
            Obsolete = applied.Output?.UpgradedAt ?? LogIndex.Zero,
        });
    }
}
