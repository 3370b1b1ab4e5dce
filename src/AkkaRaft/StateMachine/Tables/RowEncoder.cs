using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Turns the objects of handlers into rows, and finds out whether an object differs from its row.</summary>
internal sealed class RowEncoder(TableStore store, IPayloadCodec codec, ApplyScope scope, ReplicatedState state)
{
    /// <param name="table">The row's table.</param>
    /// <param name="key">A copy of the key: lookups and the key selector reuse the buffer that it came from.</param>
    /// <param name="value">What the handler stores.</param>
    public Row RowOf(StoredTable table, ReadOnlySpan<byte> key, object? value)
    {
        // A faulty converter must fail this command, and not every node that later reads the key.
        if (table.KeyType is { UsesConverter: true } keys) keys.Decode(key);
        if (value is not null) return Accept(table, key, value, Encode(table, key, value, allowance: 0));
        return !table.IsTracked ? table.RowOf(key, null) : throw new ArgumentNullException(nameof(value),
            $"Null cannot be stored in \"{table.Name}\", which takes its keys from its values. Remove the row "
            + "instead.");
    }

    /// <summary>The new row of a tracked object, or the default if it is unchanged.</summary>
    /// <remarks>
    /// Other bytes do not prove a change, because an older version of the type may have written the row. So the object
    /// is also compared with a fresh decoding, unless that is known to give the row's own bytes.
    /// </remarks>
    public Row ChangeOf(in RowObject tracked)
    {
        var (table, row, value) = (tracked.Table, tracked.Row, tracked.Value!);
        var encoded = Encode(table, row.Key, value, row.Bytes.Length);
        if (table.Holds(row, encoded.Payload)) return default;
        var isVerbatim = tracked.IsVerbatim && table.FormOf(row) == ValueForm.Of(encoded.Payload);
        return isVerbatim || !encoded.Payload.Equals(Fresh(table, row))
            ? Accept(table, row.Key, value, encoded)
            : default;
    }

    /// <summary>Whether the handler has changed an object. A new member with a random default is no change.</summary>
    public bool WasChanged(in RowObject kept)
    {
        var (table, row) = (kept.Table, kept.Row);
        var now = Encode(table, row.Key, kept.Value!, row.Bytes.Length).Payload;
        return !table.Holds(row, now) && Fresh(table, row) is var fresh && !fresh.Equals(now)
            && fresh.Equals(Fresh(table, row));
    }

    Payload Fresh(StoredTable table, Row row)
    {
        var value = row.Form == Row.NoValue ? store.NewInitial(table) : store.Read(table, row).Value!;
        return Encode(table, row.Key, value, row.Bytes.Length).Payload;
    }

    Encoded Encode(StoredTable table, ReadOnlySpan<byte> key, object value, int allowance, bool mayRepeat = true)
    {
        var kept = scope.Transaction?.Kept;
        var (members, rows) = (kept?.BeginWrite(codec, table, key, value), kept?.RowCount);
        var payload = store.Values.Write(value, borrows: true, members is null ? null : members.ExtraOf, allowance);
        // A lazy member has read rows with unknown members, too late for this attempt to write them.
        return mayRepeat && kept?.RowCount != rows ? Encode(table, key, value, allowance, mayRepeat: false)
            : new Encoded(RenamedRows.Marked(payload, value, table.ValueType!, state.Format), members);
    }

    Row Accept(StoredTable table, ReadOnlySpan<byte> key, object value, Encoded encoded)
    {
        if (table.IsTracked && table.KeyType!.Encode(table.KeyOf!(value)) is var own && !own.SequenceEqual(key))
            throw Misuse.Error($"The row with the key {KeyText.Of(key)} in \"{table.Name}\" was not "
                + $"stored, because its value has the key {KeyText.Of(own)}. To give a row another key, remove it, "
                + "change it, and add it again.");
        if (store.Values.MustReadBackRow(encoded.Payload, value)) RequireReadable(table, encoded.Payload, value);
        encoded.Members?.Complete();
        return table.RowOf(key, encoded.Payload);
    }

    void RequireReadable(StoredTable table, Payload stored, object value)
    {
        try
        {
            store.Values.ReadBack(stored, value, table.ValueType!);
        }
        catch (PayloadUnreadableException cause)
        {
            throw new ArgumentException($"The value for \"{table.Name}\" was not stored, because it could not be read "
                + $"back: {QuotedError.WithoutOutcome(cause.Message)}", cause);
        }
    }

    readonly record struct Encoded(Payload Payload, KeptMembers.Rewrite? Members);
}
