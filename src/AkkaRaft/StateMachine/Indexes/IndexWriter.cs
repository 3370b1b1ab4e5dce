using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>Keeps the indexes equal to the rows that a transaction writes, and enforces the unique ones.</summary>
internal sealed class IndexWriter(TableStore store, IndexSet indexes, ApplyScope scope, ReplicatedState state)
{
    readonly List<KeyChange> _changes = [];

    /// <summary>
    /// Null in code that runs on every node, which must write what it first did. No index is valid then, because no
    /// leader with indexes has run steps before format 7.
    /// </summary>
    TransactionScope? Transaction =>
        scope.Transaction is { } running && !(running.IsMigration && !state.Rules.StepsRunOnLeader)
            ? running
            : null;

    /// <summary>Updates the entries of a row. If it throws, the indexes still match the stored row.</summary>
    /// <param name="table">The row's table.</param>
    /// <param name="key">The row's key, in a buffer of the caller's own.</param>
    /// <param name="value">The row's next value.</param>
    /// <param name="isAdded">Whether a duplicate is refused at once, so that the handler can catch the refusal.</param>
    public void BeforePut<TValue>(StoredTable table, ReadOnlySpan<byte> key, TValue value, bool isAdded)
    {
        if (Prepare(table) is { } prepared) Update(prepared, key, value, isAdded);
    }

    public void BeforeRemove(StoredTable table, ReadOnlySpan<byte> key)
    {
        if (Prepare(table) is { } prepared) Repair(prepared, key, value: null);
    }

    public void BeforeClear(StoredTable table)
    {
        Prepare(table);
        BeforeDrop(table.Name);
    }

    public void BeforeDrop(string table)
    {
        if (Transaction is not null) indexes.Catalog.Drop(table);
    }

    public void BeforeRename(string from, string to)
    {
        if (Transaction is not null) indexes.Catalog.Rename(from, to);
    }

    /// <summary>Gives a stored row the entries of its value, whether they are duplicates or not.</summary>
    /// <returns>What has changed, until the next call.</returns>
    public List<KeyChange> Repair(IndexState table, ReadOnlySpan<byte> key, object? value)
    {
        var keys = indexes.Keys.Of(table.Begun.AsSpan(), key, value);
        if (Compare(table, key, keys) is { Exists: true } next) Store(table, next);
        return _changes;
    }

    /// <summary>Runs at the end of a command or step, so that two rows can swap their values.</summary>
    /// <exception cref="RequestRefusedException">A row has got a key that another row has.</exception>
    public void RequireUnique()
    {
        if (Transaction?.UncheckedKeys is not { Count: > 0 } added) return;
        foreach (var (index, entry) in added)
        {
            if (!index.Entries.Rows.Find(entry.Key).Exists) continue;
            indexes.Reader.RequireReady(index);
            var key = IndexDefinition.IndexKeyOf(entry);
            if (!index.IsDuplicate(key)) continue;
            indexes.Due.Free(index, key);
            if (index.IsDuplicate(key)) throw Duplicate(index, key);
        }

        added.Clear();
    }

    static RequestRefusedException Duplicate(IndexDefinition index, ReadOnlySpan<byte> key) =>
        new($"Another row of \"{index.Owner.Name}\" already has {KeyText.Of(key)} as its \"{index.Name}\".")
            { Status = 409, Detail = new DuplicateKey(index.Owner.Name, index.Name) };

    IndexState? Prepare(StoredTable table) =>
        Transaction is { } transaction ? indexes.Catalog.Prepare(table, transaction) : null;

    void Update(IndexState table, ReadOnlySpan<byte> key, object? value, bool isAdded)
    {
        // The check for duplicates needs the cutoff when the handler's entry has ended.
        indexes.Due.CutoffOf(table.Declared.Table);

        // The pass may not have reached this row, and the keys that it keeps must not count as new.
        if (!table.IsComplete && table.Declared.Table.Rows.Find(key) is { Exists: true } stored
            && store.TryRead(table.Declared.Table, stored) is { Error: null } old) Repair(table, key, old.Value);

        var keys = indexes.Keys.Of(table.Begun.AsSpan(), key, value);
        if (indexes.Keys.Rejections is [var (_, error), ..]) throw error;
        if (Compare(table, key, keys) is not { Exists: true } next) return;
        foreach (var ((index, _, isReady), indexKey, isNew) in _changes)
        {
            if (!isNew || !index.IsUnique) continue;
            // A command ends early, because it will be retried. A step may first correct the rows that halt the build.
            if (!isReady && !Transaction!.IsMigration) indexes.Reader.RequireReady(index);
            if (!(isAdded && isReady && IsUnused(index, indexKey.Span)))
                Transaction!.UncheckedKeys.Add((index, index.EntryOf(indexKey.Span, key)));
        }

        Store(table, next);
    }

    /// <returns>False if only such a row has the key that is due, or that the handler has changed in place.</returns>
    /// <exception cref="RequestRefusedException">Another row has the key.</exception>
    bool IsUnused(IndexDefinition index, ReadOnlySpan<byte> key)
    {
        var isUnused = true;
        foreach (var entry in index.Entries.Rows.Seek(KeyRange.Of(key)))
        {
            if (KeyEncoding.HasNull(key)) break;
            if (!indexes.Due.IsOfDueRow(index, entry) && indexes.Reader.MatchesTracked(index, entry))
                throw Duplicate(index, key);
            isUnused = false;
        }

        return isUnused;
    }

    /// <returns>The next reverse row; the default if the stored one has these keys.</returns>
    Row Compare(IndexState table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> keys)
    {
        _changes.Clear();
        var reverse = table.Declared.Reverse;
        var old = reverse.Rows.Find(key) is { Exists: true } stored ? stored.Value : default;
        if (keys.SequenceEqual(old.Span)) return default;
        var next = reverse.RowOf(key, ValueForm.Bytes, keys);
        IndexKeys.Compare(table, old, next.Value, _changes);
        return next;
    }

    void Store(IndexState table, Row reverse)
    {
        foreach (var ((index, _, _), key, isAdded) in _changes)
            store.Write(isAdded ? WriteKind.Put : WriteKind.Remove, index.Entries,
                index.EntryOf(key.Span, reverse.Key));
        store.Write(reverse.Value.IsEmpty ? WriteKind.Remove : WriteKind.Put, table.Declared.Reverse, reverse);
    }
}
