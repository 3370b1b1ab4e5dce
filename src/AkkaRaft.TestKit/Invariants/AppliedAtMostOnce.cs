namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// All nodes apply a session's command at one index only, whatever copies, crashes and replays there are (thesis 6.3).
/// </summary>
internal sealed class AppliedAtMostOnce : ClusterInvariant
{
    readonly Dictionary<(LogIndex Session, long Sequence), (LogIndex Index, NodeView Node)> _ran = [];

    public override string Name => "Applied At Most Once";

    public override string Section => "thesis 6.3";

    public override void OnTakesEffect(NodeView node, CommandEntry entry, ClusterView cluster)
    {
        if (entry.Stamp is not { } stamp || _ran.TryAdd((stamp.Session, stamp.Sequence), (entry.Index, node))) return;
        var first = _ran[(stamp.Session, stamp.Sequence)];
        Holds(first.Index == entry.Index, cluster,
            $"the machine of {node} applies command {stamp.Sequence} of session {stamp.Session} at index "
            + $"{entry.Index}; that of node {first.Node.Id} applied it at index {first.Index}");
    }
}
