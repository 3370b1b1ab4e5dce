namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// All later leaders have a committed entry (Raft figure 3, 5.4.3). A late winner of an earlier term may lack it: it
/// can commit nothing.
/// </summary>
internal sealed class LeaderCompleteness(CommittedLog committed) : ClusterInvariant
{
    readonly List<Leadership> _byTerm = [];
    LogIndex _checked;

    public override string Name => "Leader Completeness";

    public override string Section => "Raft 5.4.3, figure 3";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is RoleChange { To: RaftRole.Leader } change) Elected(node, change.Term, cluster);
    }

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_checked < committed.Last)
        {
            _checked = _checked.Next;
            Check(committed[_checked], cluster);
        }
    }

    void Elected(NodeView node, Term term, ClusterView cluster)
    {
        var leadership = new Leadership(node.Id, term, node.State!.Log);
        _byTerm.Insert(_byTerm.FindLastIndex(earlier => earlier.Term <= term) + 1, leadership);

        for (var index = new LogIndex(1); index <= committed.Last; index = index.Next)
        {
            var entry = committed[index];
            if (entry.In < term && !leadership.Held(entry.Entry.Id)) Lacks(leadership, entry, cluster);
        }
    }

    // The leader of an earlier term may commit only now: later leaders must have the entry too.
    void Check(Committed entry, ClusterView cluster)
    {
        for (var position = _byTerm.Count - 1; position >= 0 && _byTerm[position].Term > entry.In; position--)
        {
            if (!_byTerm[position].Held(entry.Entry.Id)) Lacks(_byTerm[position], entry, cluster);
        }
    }

    void Lacks(Leadership leadership, Committed entry, ClusterView cluster) => cluster.Report(Name,
        $"node {leadership.Leader} was elected in term {leadership.Term} without entry {entry.Entry.Id}, which node "
        + $"{entry.By.Id} committed in term {entry.In}; "
        + leadership.At(entry.Entry.Index));

    /// <summary>A log at an election, as runs of terms.</summary>
    sealed class Leadership
    {
        readonly List<EntryId> _runs = [];
        readonly EntryId _base;
        readonly LogIndex _last;

        public Leadership(NodeId leader, Term term, RaftLog log)
        {
            (Leader, Term, _base, _last) = (leader, term, log.Base, log.Base.Index);
            for (var index = _base.Index.Next; index <= log.Last.Index && log[index].Term < term; index = index.Next)
            {
                if (_runs.Count == 0 || _runs[^1].Term != log[index].Term) _runs.Add(log[index].Id);
                _last = index;
            }
        }

        public NodeId Leader { get; }

        public Term Term { get; }

        // The last compacted entry proves the others.
        public bool Held(EntryId id) => id.Index < _base.Index || id == _base || TermAt(id.Index) == id.Term;

        public string At(LogIndex index) =>
            index == _base.Index ? $"its log began after entry {_base}"
            : TermAt(index) is { } term ? $"it had entry {index}/{term} there" : $"its log ended at index {_last}";

        Term? TermAt(LogIndex index) =>
            index <= _last && _runs.FindLastIndex(run => run.Index <= index) is >= 0 and var at ? _runs[at].Term : null;
    }
}
