using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The indexes of a machine. They are hidden tables that the leader writes in the same transactions as the rows, so
/// followers, snapshots and backups need to know nothing about them.
/// </summary>
internal sealed class IndexSet
{
    readonly TableStore _store;

    public IndexSet(TableStore store, ApplyScope scope, ReplicatedState state)
    {
        (_store, Catalog, Pass) = (store, new IndexCatalog(store, state), new IndexPass(store, this));
        (Keys, Due) = (new IndexKeys(scope), new DueRows(store, this, scope));
        (Reader, Writer) = (new IndexReader(store, this, scope), new IndexWriter(store, this, scope, state));
    }

    /// <summary>Why no index can be declared now; null if one can.</summary>
    public string? WhyClosed { get; set; } = $"only a {nameof(TransactionalStateMachine)} without \"since\" in the "
        + "call of its base constructor has indexes and expiry (docs/deterministic-machines.md)";

    public List<TableIndexes> Tables { get; } = [];

    public IEnumerable<IndexDefinition> All => Tables.SelectMany(table => table.All);

    /// <inheritdoc cref="Consensus.Capabilities.Indexes" />
    public IReadOnlyList<string> Capabilities { get; private set; } = [];

    public IndexCatalog Catalog { get; }

    public IndexKeys Keys { get; }

    public IndexReader Reader { get; }

    public IndexWriter Writer { get; }

    public IndexPass Pass { get; }

    public DueRows Due { get; }

    public IndexDefinition Declare(StoredTable table, Func<TableIndexes, IndexDefinition> create)
    {
        var index = create(table.Indexes ?? new TableIndexes(table));
        if (WhyClosed is { } why) throw Misuse.Error($"Cannot declare {index}: {why}.");
        if (index.Owner.All.Exists(other => other.Name == index.Name))
            throw new ArgumentException($"Cannot declare {index} twice. Each index of a table has its own name.");
        if (table.Indexes is null) Tables.Add(table.Indexes = index.Owner);
        index.Owner.All.Add(index);
        if (index.Kind == RaftIndexKind.Expiry) index.Owner.Expiry = index;
        return index;
    }

    /// <summary>Ends the declarations, and adds the hidden tables.</summary>
    /// <returns>Why the node must not start; null if it may.</returns>
    public string? Open(PayloadConverters converters)
    {
        WhyClosed = "the state machine has started. Declare it in the constructor";
        foreach (var table in Tables)
        {
            try
            {
                table.Open(_store, converters);
            }
            catch (ArgumentException refused)
            {
                return $"in the table \"{table.Name}\", {refused.Message}";
            }
        }

        if (Tables.Count > 0)
            Catalog.Declared = _store.Declare(IndexCatalog.Name, keys: null, typeof(ReadOnlyMemory<byte>), null);
        Capabilities = [.. All.SelectMany(index => IndexDefinition.CapabilitiesOf(index.Entries.Name, index.IsUnique))];
        return null;
    }

    /// <summary>Forgets what this node has found in another leadership, which is 0 on a follower.</summary>
    public void UseFindingsOf(long leadership)
    {
        foreach (var table in Tables.Where(table => table.Findings.Leadership != leadership))
            table.Findings = new IndexFindings(leadership);
    }
}
