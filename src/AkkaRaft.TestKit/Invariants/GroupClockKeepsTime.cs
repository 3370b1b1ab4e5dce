namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Under one leader the group clock (the time that log entries carry) advances exactly as that leader's machine clock:
/// it is never frozen and never early. From one term to the next it advances by at most the time for which the earlier
/// leader remained the leader. A batch of transactions has the time at which its evaluation began.
/// </summary>
internal sealed class GroupClockKeepsTime : ClusterInvariant
{
    readonly Dictionary<Term, Leadership> _terms = [];
    readonly PerNode<Leading> _leading = new();

    public override string Name => "The Group Clock Keeps Time";

    public override string Section => "not in the paper";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        switch (effect)
        {
            case RoleChange { To: RaftRole.Leader, Term: var term }:
                _leading[node].Now = _terms[term] = new Leadership(node);
                break;
            case RoleChange:
                End(node);
                break;
            case BatchAppended { Batch: var (basis, proposals) } when _leading[node].Now is { } leadership:
                leadership.BatchEnd = basis.IdAt(proposals.Count - 1).Index;
                break;
            case AppendToLog append when _leading[node].Now is { } leadership:
                var (previous, before) = (append.Previous, node.State!.MomentOf(append.Previous.Index));
                foreach (var entry in append.Entries)
                {
                    Check(leadership, entry, previous, before, cluster);
                    (previous, before) = (entry.Id, entry.Moment);
                }

                break;
        }
    }

    public override void OnPrepared(NodeView node, ClusterView cluster)
    {
        if (_leading[node].Now is { } leadership) leadership.Prepared = leadership.Reading;
    }

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        if (node.State is null) End(node);
    }

    public override void OnCrashed(NodeView node, ClusterView cluster) => End(node);

    void Check(Leadership leadership, LogEntry entry, EntryId previous, LogMoment before, ClusterView cluster)
    {
        var clock = entry.Moment.Clock;
        var prepared = entry.Index <= leadership.BatchEnd ? leadership.Prepared : null;
        var latest = prepared ?? _terms.GetValueOrDefault(previous.Term)?.Reading ?? before.Clock;
        Holds(clock <= latest, cluster,
            $"the group clock is early: entry {entry.Id} of {leadership.Node} has {clock}, and the leader that wrote "
            + $"entry {previous} at {before.Clock} has only led up to {latest}");
        var least = prepared ?? leadership.Reading ?? before.Clock;
        Holds(clock >= least, cluster,
            $"the group clock was frozen under {leadership.Node}: entry {entry.Id} has {clock}, and by that leader's "
            + $"own clock it is {least}");
        leadership.Offset ??= clock - leadership.Node.Monotonic();
    }

    void End(NodeView node)
    {
        var leading = _leading[node];
        leading.Now?.EndedAt = node.Monotonic();
        leading.Now = null;
    }

    sealed class Leading
    {
        public Leadership? Now { get; set; }
    }

    sealed class Leadership(NodeView node)
    {
        public NodeView Node => node;

        /// <summary>Group clock minus machine clock, from the first entry that has a group clock.</summary>
        public TimeSpan? Offset { get; set; }

        public TimeSpan? EndedAt { get; set; }

        /// <summary>The <see cref="Reading"/> when the last evaluation began.</summary>
        public TimeSpan? Prepared { get; set; }

        /// <summary>The last entry of the last batch of transactions.</summary>
        public LogIndex BatchEnd { get; set; }

        /// <summary>What the group clock of this term shows now, or showed at its end.</summary>
        public TimeSpan? Reading => Offset + (EndedAt ?? node.Monotonic());
    }
}
