using System.Runtime.InteropServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Fails a command or a step that has changed an object whose changes nobody stores.</summary>
/// <remarks>
/// In a command these are the tracked objects that another object has replaced. In a step they are the objects of
/// untracked tables; a command may change such a copy, but a step runs only once, so its loss would be final.
/// <para>A change counts as lost only if the row has not changed too, which spares a copy that shares a list with its
/// original, and if no write or result contains the object, which spares one that goes into a history.</para>
/// </remarks>
internal sealed class LostChanges
{
    // Only so many objects are kept to the end, so that a long loop needs no more memory than a short one.
    const int MaxPerTable = 1000;
    const int MaxBytes = 16 * 1024 * 1024;

    /// <summary>A step's further objects are kept for this many reads, in which a loop would change them.</summary>
    const int Window = 64;

    readonly List<Suspect> _suspects = [];
    readonly Queue<Suspect> _recent = [];
    readonly Dictionary<StoredTable, int> _counts = [];
    long _bytes;
    int _late;

    // Objects are mostly written in the order in which they were read, so a search begins where the last one ended.
    int _foundAt;

    public void Clear()
    {
        _suspects.Clear();
        _recent.Clear();
        _counts.Clear();
        (_bytes, _late, _foundAt) = (0, 0, 0);
    }

    /// <param name="store">The tables.</param>
    /// <param name="replaced">The object that is no longer tracked.</param>
    /// <param name="row">The row that has replaced it.</param>
    public void OnReplaced(TableStore store, RowObject replaced, Row row)
    {
        if (HasRoomFor(replaced) && store.Encoder.BytesOf(replaced) is { } bytes)
            _suspects.Add(new(replaced with { Row = row }, bytes));
    }

    public void OnReadByStep(TableStore store, RowObject read)
    {
        if (HasRoomFor(read)) _suspects.Add(new(read, Before: null));
        else if (_late < MaxPerTable) _recent.Enqueue(new(read, Before: null));
        if (_recent.Count <= Window) return;
        var oldest = _recent.Dequeue();
        if (Change(store, oldest) is null) return;
        _suspects.Add(oldest);
        _late++;
    }

    /// <summary>
    /// Call it before a step drops or renames a table, which flushes its writes. Of each other table, it keeps one
    /// object whose change is lost so far.
    /// </summary>
    public void BeforeRemoval(TableStore store, string table, IReadOnlyList<StateWrite> writes)
    {
        HashSet<string> decided = [table];
        KeepRecent();
        _suspects.RemoveAll(suspect => decided.Contains(suspect.Object.Table.Name)
            || Change(store, suspect) is not { } bytes || IsIn(writes, bytes)
            || !decided.Add(suspect.Object.Table.Name));
    }

    /// <summary>Call it when the tracked objects have been stored.</summary>
    public void RequireNone(TableStore store, TransactionScope transaction, IReadOnlyList<StateWrite> actions,
        Payload? result = null)
    {
        KeepRecent();
        foreach (var suspect in _suspects)
        {
            var (table, row) = (suspect.Object.Table, suspect.Object.Row);
            if (Change(store, suspect) is not { } bytes || IsIn(transaction.Writes, bytes)
                || actions.Any(action => Contains(action.Value, bytes))
                || (result is not null && Contains(result.Bytes.Span, bytes))) continue;
            throw Misuse.Error(transaction.IsMigration
                ? $"The step changed an object of \"{table.Name}\" and did not write it back, so the change would be "
                + (table.KeyType is null ? "lost. Assign the object to the cell's Value."
                    : $"lost. Assign the object to its key, {KeyText.Of(row.Key)}, or declare a tracked table. To "
                    + "change only a copy, read it through AsNoTracking().")
                : $"The command changed an object of \"{table.Name}\" after another object had replaced it, so the "
                + $"change would be lost. Read the row with the key {KeyText.Of(row.Key)} again, and change that.");
        }

        Clear();
    }

    void KeepRecent()
    {
        while (_recent.TryDequeue(out var suspect)) _suspects.Add(suspect);
    }

    bool HasRoomFor(in RowObject next) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_counts, next.Table, out _)++ < MaxPerTable
        && (_bytes += next.Row.Value.Length) <= MaxBytes;

    /// <returns>The bytes of the object, if it has changed and its row has not.</returns>
    static byte[]? Change(TableStore store, Suspect suspect)
    {
        var (table, row) = (suspect.Object.Table, suspect.Object.Row);
        // A cell's initial value has no row.
        var stored = table.Rows.Find(row.Key);
        var hasOldRow = stored.Exists ? stored.Value.Span.SequenceEqual(row.Value.Span) : row.Form == Row.NoValue;
        if (!hasOldRow || (suspect.Before is null && !store.Encoder.WasChanged(suspect.Object))) return null;
        return store.Encoder.BytesOf(suspect.Object) is { } now && !now.AsSpan().SequenceEqual(suspect.Before)
            ? now
            : null;
    }

    bool IsIn(IReadOnlyList<StateWrite> writes, byte[] bytes)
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

    /// <param name="Object">With the row that its table must still have.</param>
    /// <param name="Before">Its bytes when it was replaced; null if they are those of the row.</param>
    readonly record struct Suspect(RowObject Object, byte[]? Before);
}
