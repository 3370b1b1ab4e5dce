namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// The group's own comparison of its replicas' states never reports a divergence. If it does, the state machine is not
/// deterministic, or the alarm is false.
/// </summary>
internal sealed class NoDivergenceAlarm : ClusterInvariant
{
    public override string Name => "No Divergence Alarm";

    public override string Section => "not in the paper";

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        if (entry is NoteEntry { Note: CheckEnded { Status.Divergence: { } found } })
            cluster.Report(Name, $"entry {entry.Id} says that {found}");
    }
}
