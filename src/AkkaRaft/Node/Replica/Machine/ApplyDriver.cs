using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Sends committed entries to the state machine, and its progress to the core.</summary>
internal sealed class ApplyDriver(NodeContext context, ActiveNode node, LogLookahead lookahead,
    DeterministicReplica deterministic)
{
    /// <summary>The machine answers with <see cref="EntriesApplied"/>.</summary>
    public void SendToMachine(CommittedEntry[] entries)
    {
        lookahead.Annotate(entries, node.State);
        // Always 0 in a transactional group, whose entries go to the machine as one batch.
        var checkedPart = deterministic.Prepare(entries);
        if (checkedPart > 0) context.Machine.Apply(entries[..checkedPart]);
        if (checkedPart < entries.Length) context.Machine.Apply(checkedPart == 0 ? entries : entries[checkedPart..]);
    }

    public void ReportToCore(EntriesApplied applied)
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
