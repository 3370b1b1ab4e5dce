using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Fails a command or a step that has changed an object whose changes nobody stores.</summary>
/// <remarks>
/// <para>These are the objects of untracked tables and cells, for as long as their row is the one that they were read
/// from or written as. Storing such a change would corrupt the data of a handler that uses the object as a scratch
/// copy. A command has them in its <see cref="RowObjects"/>; those of a step are kept here.</para>
/// <para>In a command they are also the tracked objects that another object has replaced. Such a change counts as lost
/// only if the row has not changed too, which spares a copy that shares a list with its original, and if no write or
/// result contains the object, which spares one that goes into a history.</para>
/// </remarks>
internal sealed class LostChanges(TransactionScope owner)
{
    readonly List<RowObject> _watched = [];

    // The tables of which a step has read too much. It fails, unless it drops or clears them, so that nothing is lost.
    readonly List<StoredTable> _unchecked = [];
    long _bytes;

    // Objects are mostly written in the order in which they were read, so a search begins where the last one ended.
    int _foundAt;

    /// <param name="changed">The object whose change would be lost.</param>
    /// <param name="handler">"command" or "step".</param>
    /// <param name="mayTrack">Whether the machine could declare a tracked table.</param>
    public static Exception NotWrittenBack(in RowObject changed, string handler, bool mayTrack) => Misuse.Error(
        $"The {handler} changed an object of \"{changed.Table.Name}\" "
        + (changed.IsWritten
            ? "after writing it, and did not write it back again. If it holds a LINQ query, or a collection that "
                + "other code changes, store a copy of that with ToList(). If the change is meant to be stored, assign "
                + "the object after its last change to "
            : "and did not write it back, so the change would be lost. After its last change, assign the object to ")
        + (changed.Table.KeyType is null ? "the cell's Value."
            : $"its key, {KeyText.Of(changed.Row.Key)}, {(mayTrack ? "or declare a tracked table" : "in the table")}.")
        + " To change only a copy, read or write it through AsNoTracking().");

    public void Clear()
    {
        _unchecked.Clear();
        _watched.Clear();
        if (_watched.Capacity > RowKey.MaxKeptCapacity) _watched.TrimExcess();
        (_bytes, _foundAt) = (0, 0);
    }

    /// <param name="store">The tables.</param>
    /// <param name="replaced">The object that is no longer tracked.</param>
    /// <param name="row">The row that has replaced it.</param>
    public void OnReplaced(TableStore store, RowObject replaced, Row row)
    {
        if (store.Encoder.BytesOf(replaced) is { } bytes) Watch(store, replaced with { Row = row, Before = bytes });
    }

    /// <summary>Keeps an object until the end of the command or the step.</summary>
    /// <exception cref="InvalidOperationException">It keeps too many objects.</exception>
    public void Watch(TableStore store, RowObject next)
    {
        // A loop that writes back what it has just read needs one entry for each row.
        if (_watched is [.., var last] && ReferenceEquals(last.Value, next.Value) && last.Table == next.Table
            && last.Row.Key.SequenceEqual(next.Row.Key))
        {
            _watched.RemoveAt(_watched.Count - 1);
            _bytes -= last.Size;
        }

        if (_bytes > 2 * owner.MaxKeptBytes) MakeRoom(store, next.Table);
        if (_unchecked.Contains(next.Table)) return;
        _watched.Add(next);
        _bytes += next.Size;
    }

    /// <summary>Call it before a step renames a table, after which its objects have no rows to compare with.</summary>
    public void BeforeRename(TableStore store, string table)
    {
        if (_unchecked.Find(one => one.Name == table) is { } large) throw owner.KeepsTooMuch(large);
        foreach (var watched in _watched)
        {
            if (watched.Table.Name == table && IsLost(store, watched)) throw NotWrittenBack(watched);
        }

        Forget(table);
    }

    /// <summary>Call it before a step drops or clears a table.</summary>
    public void Forget(string table)
    {
        _watched.RemoveAll(watched => watched.Table.Name == table);
        _unchecked.RemoveAll(one => one.Name == table);
    }

    /// <summary>Call it when the tracked objects have been stored.</summary>
    public void RequireNone(TableStore store, IReadOnlyList<StateWrite> actions, Payload? result = null)
    {
        if (_unchecked is [var large, ..]) throw owner.KeepsTooMuch(large);
        for (var i = 0; i < owner.Objects.Count; i++)
        {
            if (owner.Objects.At(i) is { Table.IsTracked: false } kept && store.Encoder.WasChanged(kept)
                && !owner.HasRemoved(kept)) throw NotWrittenBack(kept);
        }

        foreach (var watched in _watched)
        {
            if (!IsLost(store, watched)) continue;
            if (!watched.Table.IsTracked) throw NotWrittenBack(watched);
            if (store.Encoder.BytesOf(watched) is not { } bytes || IsIn(owner.Writes, bytes)
                || actions.Any(action => Contains(action.Value, bytes))
                || (result is not null && Contains(result.Bytes.Span, bytes))) continue;
            throw Misuse.Error($"The command changed an object of \"{watched.Table.Name}\" after another object had "
                + "replaced it, so the change would be lost. Read the row with the key "
                + $"{KeyText.Of(watched.Row.Key)} again, and change that.");
        }

        Clear();
    }

    // A step may rewrite a table of any size, so it lets go of the objects that are stored as they are now.
    void MakeRoom(TableStore store, StoredTable table)
    {
        _watched.RemoveAll(watched => !HasItsRow(watched)
            || (watched is { IsOriginal: false, Table.IsTracked: false } && !store.Encoder.WasChanged(watched)));
        _bytes = _watched.Sum(watched => (long)watched.Size);
        while (_bytes > owner.MaxKeptBytes)
        {
            if (!owner.IsMigration) throw owner.KeepsTooMuch(table);
            var (largest, bytes) = _watched
                .AggregateBy(watched => watched.Table, 0L, (sum, watched) => sum + watched.Size)
                .MaxBy(share => share.Value);
            _watched.RemoveAll(watched => watched.Table == largest);
            _unchecked.Add(largest);
            _bytes -= bytes;
        }
    }

    static bool IsLost(TableStore store, in RowObject watched) =>
        store.Encoder.WasChanged(watched) && HasItsRow(watched);

    // A cell's initial value has no row.
    static bool HasItsRow(in RowObject watched) => watched.Table.Rows.Find(watched.Row.Key) is { Exists: true } stored
        ? stored.Value.Span.SequenceEqual(watched.Row.Value.Span)
        : watched.Row.Form == Row.NoValue;

    Exception NotWrittenBack(in RowObject changed) =>
        NotWrittenBack(changed, owner.IsMigration ? "step" : "command", mayTrack: true);

    bool IsIn(List<StateWrite> writes, byte[] bytes)
    {
        for (var left = writes.Count; left > 0; left--, _foundAt++)
        {
            if (Contains(writes[_foundAt %= writes.Count].Value, bytes)) return true;
        }

        return false;
    }

    // Without the opening brace, because the name of its type may follow that in a member of a base type.
    static bool Contains(ReadOnlySpan<byte> written, byte[] bytes) =>
        written.IndexOf(bytes.AsSpan(bytes is [(byte)'{', ..] ? 1 : 0)) >= 0;
}
