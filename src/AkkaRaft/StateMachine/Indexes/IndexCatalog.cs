using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The hidden cell that says which indexes the group maintains, and how far each is built. It is replicated and rolled
/// back with the rows, so it always describes them.
/// </summary>
/// <remarks>
/// An index that the catalog calls ready has an entry for each key of each row. That holds because no leader writes a
/// table before <see cref="Prepare"/> has made the table's record equal to that leader's declarations, in the same
/// transaction: the leader maintains the indexes that remain, and those that it lacks are gone. In format 6 a leader
/// may have known no catalog, so a record of that time is valid only in the term of the leader that wrote it.
/// </remarks>
internal sealed class IndexCatalog(TableStore store, ReplicatedState state)
{
    public const string Name = "~indexes";

    static readonly Proto.IndexCatalog Empty = new();

    // Replaced as a whole, because a handler may read indexes on several threads.
    Tuple<byte[], Proto.IndexCatalog>? _parsed;

    /// <summary>The cell, if this build has indexes. Any other build finds the cell by its name.</summary>
    public StoredTable? Declared { get; set; }

    /// <summary>Whether expiry waits for an operator, because the group was restored or recovered.</summary>
    /// <remarks>A backup may be older than the first expiry, which would then delete all of its rows.</remarks>
    public bool IsExpiryHeld => Content.ExpiryHistory is not 0 and var history
        ? history != state.History
        : state.HistoryStart.RestoredAt is not null;

    /// <summary>Shared, and therefore changed only in a clone.</summary>
    Proto.IndexCatalog Content
    {
        get
        {
            if ((Declared ?? store.Schema.Find(Name))?.Rows.Find([]) is not { Exists: true } row) return Empty;
            if (_parsed is not { } known || known.Item1 != row.Bytes)
                _parsed = known = new(row.Bytes, Parser<Proto.IndexCatalog>.Read(row.Value.Span));
            return known.Item2;
        }
    }

    public IndexState StateOf(TableIndexes declared)
    {
        var record = RecordOf(declared.Table.Name) is { } found && IsValid(found)
            && found.Reverse == declared.Reverse.Name ? found : null;
        return declared.State is { } known && ReferenceEquals(known.Record, record) ? known
            : declared.State = new IndexState(declared, record);
    }

    /// <summary>Whether <see cref="Prepare"/> would change nothing.</summary>
    public static bool IsPrepared(IndexState table) => table.IsAsDeclared && table.Record!.OnlyInTerm == 0;

    /// <summary>Before a table is written: drops the indexes that this build lacks, and begins its new ones.</summary>
    /// <returns>Null if this build declares no index for the table.</returns>
    public IndexState? Prepare(StoredTable table, TransactionScope transaction)
    {
        var own = table.Indexes is { } declared ? StateOf(declared) : null;
        return (own is null ? RecordOf(table.Name) is null : IsPrepared(own)) ? own : Align(table, own, transaction);
    }

    /// <summary>Deletes the indexes of a table that loses all its rows.</summary>
    public void Drop(string table)
    {
        if (RecordOf(table) is not { } record) return;
        foreach (var index in record.Indexes) Clear(index.Entries);
        Clear(record.Reverse);
        Change(content => content.Tables.Remove(record));
    }

    /// <summary>In a step: the indexes follow the rows of a renamed table.</summary>
    public void Rename(string from, string to)
    {
        Drop(to);
        if (RecordOf(from) is not null) Change(content => content.Tables.Single(one => one.Table == from).Table = to);
    }

    public void ResumeExpiry() => Change(content => content.ExpiryHistory = state.History);

    /// <summary>Adds or replaces the record of a table.</summary>
    public void Store(Proto.IndexedTable record) => Change(content =>
    {
        if (RecordOf(record.Table) is { } old) content.Tables.Remove(old);
        content.Tables.Add(record);
    });

    IndexState? Align(StoredTable table, IndexState? own, TransactionScope transaction)
    {
        if (RecordOf(table.Name) is { } old && IsValid(old))
            transaction.DroppedIndexes.AddRange(old.Indexes
                .SelectMany(index => IndexDefinition.CapabilitiesOf(index.Entries, index.IsUnique))
                .Except(store.Indexes.Capabilities));
        if (own?.Record is null) Drop(table.Name);
        if (own is null) return null;

        // Around a rename, one declaration stands for two stored tables in turn. Only one can have its hidden tables.
        var (declared, reverse) = (own.Declared, own.Declared.Reverse.Name);
        if (Content.Tables.FirstOrDefault(one => one.Reverse == reverse && one.Table != table.Name) is { } other)
            Drop(other.Table);
        var record = own.Record?.Clone() ?? new Proto.IndexedTable { Table = table.Name, Reverse = reverse };
        record.OnlyInTerm = 0;
        foreach (var lacking in record.Indexes.Where(index => own.Find(index.Number) is null).ToList())
        {
            Clear(lacking.Entries);
            record.Indexes.Remove(lacking);
        }

        foreach (var index in declared.All)
        {
            var stored = record.Indexes.FirstOrDefault(one => one.Entries == index.Entries.Name);
            (stored ?? Begin(index, record)).IsUnique = index.IsUnique;
        }

        Store(record);
        // Any other history than the group's means that expiry is held.
        if (declared.Expiry is not null && Content.ExpiryHistory == 0)
            Change(content => content.ExpiryHistory = IsExpiryHeld ? ~state.History | 1 : state.History);
        return StateOf(declared);
    }

    // A number is never reused, because reverse rows keep the keys of a dropped index until they are rewritten.
    static Proto.StoredIndex Begin(IndexDefinition index, Proto.IndexedTable record)
    {
        var stored = new Proto.StoredIndex
            { Entries = index.Entries.Name, Number = ++record.LastNumber, IsReady = index.Owner.Table.Rows.Count == 0 };
        record.Indexes.Add(stored);
        record.Pass = null;
        return stored;
    }

    bool IsValid(Proto.IndexedTable record) => record.OnlyInTerm == 0 || record.OnlyInTerm == state.Term.Value;

    Proto.IndexedTable? RecordOf(string table)
    {
        var records = Content.Tables;
        for (var i = 0; i < records.Count; i++)
        {
            if (records[i].Table == table) return records[i];
        }

        return null;
    }

    void Clear(string hidden)
    {
        if (store.Schema.Find(hidden) is { Rows.Count: > 0 } table) store.Write(Proto.WriteKind.Clear, table, default);
    }

    void Change(Action<Proto.IndexCatalog> change)
    {
        var (content, cell) = (Content.Clone(), store.Named(Name, DeclaredKeys.NoKey));
        change(content);
        if (content.Equals(Empty)) Clear(Name);
        else store.Write(Proto.WriteKind.Put, cell, cell.RowOf([], ValueForm.Bytes, content.ToByteArray()));
    }
}
