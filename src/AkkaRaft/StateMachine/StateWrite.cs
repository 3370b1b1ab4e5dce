using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>One change that a handler makes, as bytes: of a table, a timer, the outbox or a feed.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Row">The key and the new value. A removal uses only the key, and a cleared table has no row.</param>
internal readonly record struct StateWrite(WriteKind Kind, Row Row)
{
    /// <summary>Bytes besides key and value in a transaction, rounded up.</summary>
    const int Overhead = 24;

    /// <summary>Null unless it changes a table.</summary>
    public StoredTable? Table { get; init; }

    public string? Feed { get; init; }

    public ReadOnlySpan<byte> Key => Row.Exists ? Row.Key : [];

    public ReadOnlySpan<byte> Value => Kind is WriteKind.Remove or WriteKind.Clear ? [] : Row.Value.Span;

    /// <summary>An upper bound of its bytes in a transaction.</summary>
    public int Size => Overhead + Key.Length + Value.Length;

    public void ApplyTo(ReplicatedState state)
    {
        if (Table is not null) ApplyToTable(undo: null);
        else if (Kind == WriteKind.Publish) state.Feeds.Add(Feed!, Row);
        else if (Kind == WriteKind.Send) state.Outbox.Set(Key, ActionRows.MessageIn(Row));
        else state.Timers.Set(Key, Kind == WriteKind.SetTimer ? ActionRows.TimerIn(Row) : null);
    }

    /// <returns>The row that it has replaced or removed; else the default.</returns>
    public Row ApplyToTable(UndoLog? undo)
    {
        var (table, rows) = (Table!, Table!.Uncommitted);
        // Such a write would be undone with the kept ones.
        Invariant.Holds(table.Undo is not { HidesWrites: true });
        var before = new UndoRecord(table, rows, (rows.Count, rows.Bytes));
        if (Kind == WriteKind.Clear)
        {
            undo?.Add(before);
            table.Rows = new TableRows();
            return default;
        }

        var old = Kind == WriteKind.Put
            ? rows.Put(Row, packs: undo is not { IsKeeping: false } && table.MayPack)
            : rows.Remove(Key);
        undo?.Add(before with { Written = Row, Old = old });
        return old;
    }
}
