namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// All entries ever committed, as the first node had them. Each invariant updates it before reading, so their order
/// does not matter.
/// </summary>
internal sealed class CommittedLog
{
    readonly List<Committed> _entries = [];
    readonly PerNode<Known> _known = new();
    readonly List<(LogIndex Index, Configuration Configuration)> _changes = [];

    public LogIndex Last => new(_entries.Count);

    public Committed this[LogIndex index] => _entries[(int)index.Value - 1];

    /// <summary>The first configuration, by the first node with one.</summary>
    public (NodeId Node, Configuration Configuration)? InitialMembers { get; set; }

    /// <summary>A copy up to an index, for the log that continues after a forced recovery.</summary>
    public CommittedLog UpTo(LogIndex last)
    {
        var shared = new CommittedLog { InitialMembers = InitialMembers };
        shared._entries.AddRange(_entries.Take((int)last.Value));
        shared._changes.AddRange(_changes.Where(change => change.Index <= last));
        return shared;
    }

    public bool Has(EntryId id) =>
        id == EntryId.Zero || (id.Index > LogIndex.Zero && id.Index <= Last && this[id.Index].Entry.Id == id);

    public string Describe(LogIndex index) =>
        index > LogIndex.Zero && index <= Last ? $"there is entry {this[index].Entry.Id}" : $"ends at index {Last}";

    /// <summary>The newest committed configuration up to an index.</summary>
    public (LogIndex Index, Configuration Configuration)? ChangeAt(LogIndex index) =>
        _changes.FindLastIndex(change => change.Index <= index) is >= 0 and var position ? _changes[position] : null;

    public void Follow(NodeView node)
    {
        if (node.State is not { } state) return;
        var known = _known[node];
        if (state.CommitIndex > Last)
            Grow(node, state, ReferenceEquals(known.State, state) ? known.Configuration! : state.Configuration);
        (known.State, known.Configuration) = (state, state.Configuration);
    }

    public static bool AreSame(LogEntry left, LogEntry right) => ReferenceEquals(left, right) || left.Equals(right);

    void Grow(NodeView node, NodeState state, Configuration before)
    {
        // Other invariants report these errors.
        if (state.Log.Base.Index > Last) return;
        var last = LogIndex.Min(state.CommitIndex, state.Log.Last.Index);
        for (var index = Last.Next; index <= last; index = index.Next)
        {
            var entry = state.Log[index];
            _entries.Add(new Committed(entry, node, state.Term, state.Role, state.Configuration, before));
            if (entry is ConfigurationEntry change) _changes.Add((index, change.Configuration));
        }
    }
}

internal sealed class Known
{
    public NodeState? State { get; set; }

    public Configuration? Configuration { get; set; }
}

/// <summary>
/// A committed entry, with the role and configurations of the first node that committed it. In one step a leader may
/// commit and append the next configuration, or append it and therefore commit.
/// </summary>
internal readonly record struct Committed(LogEntry Entry, NodeView By, Term In, RaftRole Role,
    Configuration Configuration, Configuration Before)
{
    /// <summary>The voters without a majority of holders; null if none.</summary>
    public MajorityQuorum? Lacking(IReadOnlySet<NodeId> holders) =>
        Before.Quorum.Holds(holders.Contains) ? null : Configuration.Quorum.Lacking(holders.Contains);
}
