using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Turns the objects of handlers into rows, and finds out whether an object differs from its row.</summary>
internal sealed class RowEncoder(TableStore store, IPayloadCodec codec, ApplyScope scope, ReplicatedState state)
{
    readonly TransactionScope _aside = new();

    /// <summary>Whether the caller is a getter or a lazy member, which runs only to compare its object.</summary>
    public bool IsComparing => scope.Transaction == _aside;

    /// <param name="table">The row's table.</param>
    /// <param name="key">A copy of the key: lookups and the key selector reuse the buffer that it came from.</param>
    /// <param name="value">What the handler stores.</param>
    public Row RowOf(StoredTable table, ReadOnlySpan<byte> key, object? value)
    {
        // A faulty converter must fail this command, and not every node that later reads the key.
        if (table.KeyType is { UsesConverter: true } keys) keys.Decode(key);
        if (value is not null)
        {
            return WriteDirectly(table, value, out var form) is { IsEmpty: false } json
                ? Accept(table, value, table.RowOf(key, form, json))
                : Accept(table, key, value, Encode(table, key, value, allowance: 0));
        }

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
        if (WriteDirectly(table, value, out var form) is { IsEmpty: false } json && table.FormOf(row) == form)
        {
            if (json.SequenceEqual(row.Value.Span)) return default;
            if (tracked.IsVerbatim) return Accept(table, value, table.RowOf(row.Key, form, json));
        }

        var encoded = Encode(table, row.Key, value, row.Bytes.Length);
        if (table.Holds(row, encoded.Payload)) return default;
        var isVerbatim = tracked.IsVerbatim && table.FormOf(row) == ValueForm.Of(encoded.Payload);
        return isVerbatim || !encoded.Payload.Equals(Fresh(table, row))
            ? Accept(table, row.Key, value, encoded)
            : default;
    }

    /// <summary>Prepares an object that was just read or written for <see cref="WasChanged"/>.</summary>
    /// <remarks>
    /// Its row may be of an older version of the type, or have members that this build lacks. The object's own bytes
    /// are then needed, and cannot be had later: a new member may have a random default.
    /// </remarks>
    public RowObject WithBaseline(in RowObject kept) =>
        kept.Value is null || IsRawBytes(kept) || (kept.IsVerbatim && scope.Transaction?.Kept.HasMetUnknown != true)
            ? kept
            : kept with { Before = BytesOf(kept), IsVerbatim = false };

    /// <summary>Whether the handler has changed an object that no table tracks.</summary>
    public bool WasChanged(in RowObject kept)
    {
        var before = kept.Before is null ? kept.Row.Value.Span : kept.Before;
        if (IsRawBytes(kept)) return kept.Value is byte[] bytes && !before.SequenceEqual(bytes);
        // It had no bytes to begin with, so it could not be written back either.
        if (kept is { Value: null } or { Before: null, IsVerbatim: false }) return false;
        if (WriteDirectly(kept.Table, kept.Value, out _) is { IsEmpty: false } json && json.SequenceEqual(before))
            return false;
        if (Aside(kept, static (encoder, kept) => encoder.HasFormerBytes(kept))) return false;
        if (BytesOf(kept) is not { } now) return true;
        // A serializer whose bytes vary by themselves proves nothing. Nor does a row that another release has written.
        return !before.SequenceEqual(now) && now.AsSpan().SequenceEqual(BytesOf(kept))
            && (kept.Before is not null || !now.AsSpan().SequenceEqual(
                Aside(kept, static (encoder, kept) => encoder.Fresh(kept.Table, kept.Row).Bytes.ToArray())))
            && !Aside(kept, static (encoder, kept) => encoder.DiffersOnlyByGetters(kept));
    }

    /// <summary>The bytes that an object has now; null if it cannot be serialized.</summary>
    public byte[]? BytesOf(RowObject kept) => Aside(kept, static (encoder, kept) =>
        encoder.Encode(kept.Table, kept.Row.Key, kept.Value!, kept.Row.Bytes.Length).Payload.Bytes.ToArray());

    static bool IsRawBytes(in RowObject kept) =>
        kept.Value is ReadOnlyMemory<byte> || (kept.Value is byte[] && kept.Table.HasBytes(kept.Row));

    /// <returns>The bytes, until this thread writes another value; empty if the general path is needed.</returns>
    ReadOnlySpan<byte> WriteDirectly(StoredTable table, object value, out ValueForm form)
    {
        form = default;
        if (scope.Transaction is { Kept.HasMetUnknown: true } || store.Values.DirectFor(table, value) is not { } direct)
            return [];
        form = DirectRows.FormOf(direct);
        return direct.Write(value);
    }

    bool HasFormerBytes(RowObject kept) => Encode(kept.Table, kept.Row.Key, kept.Value!, kept.Row.Bytes.Length)
        .Payload.Bytes.Span.SequenceEqual(kept.Before ?? kept.Row.Value.Span);

    bool DiffersOnlyByGetters(RowObject kept)
    {
        var (table, row) = (kept.Table, kept.Row);
        var now = Encode(table, row.Key, kept.Value!, row.Bytes.Length).Payload;
        var before = new Payload(now.SerializerId, now.Manifest, kept.Before ?? row.Value);
        var earlier = codec.InspectRow(before, table.ValueType!).Value;
        return CreatingGetters.Repeat(earlier, kept.Value!)
            && Encode(table, row.Key, earlier, row.Bytes.Length).Payload.Bytes.Span.SequenceEqual(now.Bytes.Span);
    }

    Payload Fresh(StoredTable table, Row row)
    {
        var value = row.Form == Row.NoValue ? store.NewInitial(table) : store.Read(table, row).Value!;
        return Encode(table, row.Key, value, row.Bytes.Length, use: ValueUse.Comparison).Payload;
    }

    Encoded Encode(StoredTable table, ReadOnlySpan<byte> key, object value, int allowance, bool mayRepeat = true,
        ValueUse use = ValueUse.State)
    {
        var kept = scope.Transaction?.Kept;
        var (members, rows) = (kept?.BeginWrite(codec, table, key, value), kept?.RowCount);
        var conversions = DateTimeForm.Conversions;
        using var eager = new EagerSequences(isRequired: table.IsTracked && scope.IsOnLeader);
        var payload = store.Values.Write(value, borrows: true, members is null ? null : members.ExtraOf, allowance,
            IsComparing ? ValueUse.Comparison : use);
        // A lazy member has read rows with unknown members, too late for this attempt to write them.
        return mayRepeat && kept?.RowCount != rows ? Encode(table, key, value, allowance, mayRepeat: false, use)
            : new Encoded(RenamedRows.Marked(payload, value, table.ValueType!, state.Format), members,
                HasLocalTime: DateTimeForm.Conversions != conversions);
    }

    static Row Accept(StoredTable table, object value, Row row)
    {
        RequireOwnKey(table, row.Key, value);
        return row;
    }

    static void RequireOwnKey(StoredTable table, ReadOnlySpan<byte> key, object value)
    {
        if (table.IsTracked && table.KeyType!.Encode(table.KeyOf!(value)) is var own && !own.SequenceEqual(key))
            throw Misuse.Error($"The row with the key {KeyText.Of(key)} in \"{table.Name}\" was not "
                + $"stored, because its value has the key {KeyText.Of(own)}. To give a row another key, remove it, "
                + "change it, and add it again.");
    }

    Row Accept(StoredTable table, ReadOnlySpan<byte> key, object value, Encoded encoded)
    {
        RequireOwnKey(table, key, value);
        if (store.Values.MustReadBackRow(encoded.Payload, value)) RequireReadable(table, encoded.Payload, value);
        if (encoded.HasLocalTime && scope.Transaction is { IsMigration: false } command
            && KeyThatMoves(table, key, value, encoded.Payload) is { } moved)
            throw command.Run.Fail(Misuse.Error($"The row with the key {KeyText.Of(key)} in \"{table.Name}\" was not "
                + $"stored. It has a local DateTime, which is stored as UTC, and that changes its key in {moved}. Use "
                + "DateTime.UtcNow, a DateTimeOffset or a DateOnly."));
        encoded.Members?.Complete();
        return table.RowOf(key, encoded.Payload);
    }

    // Storing the row under the keys that it has when read back would make the handler's own lookups miss it.
    string? KeyThatMoves(StoredTable table, ReadOnlySpan<byte> key, object value, Payload stored)
    {
        if (table is { IsTracked: false, Indexes: null }) return null;
        var read = store.Values.ReadBack(stored, value, table.ValueType!);
        if (table.IsTracked && !table.KeyType!.Encode(table.KeyOf!(read)).SequenceEqual(key)) return "the table";
        var keys = store.Indexes.Keys;
        return table.Indexes?.All.Find(index =>
            !keys.Of(index, value).ToArray().AsSpan().SequenceEqual(keys.Of(index, read)))?.ToString();
    }

    // For a check that must not alter the outcome: neither a limit that it exceeds, nor a row that a lazy member reads,
    // counts for the command.
    [SuppressMessage("Design", "CA1031", Justification = "An object that nobody stores may be unwritable.")]
    T? Aside<T>(RowObject kept, Func<RowEncoder, RowObject, T> check)
    {
        var transaction = scope.Transaction;
        _aside.Reset();
        _aside.IsOfReplica = transaction?.IsOfReplica ?? true;
        scope.Transaction = _aside;
        try
        {
            return check(this, kept);
        }
        catch (Exception cause) when (cause is not RaftInvariantException && !ProcessFaults.IsOutOfMemory(cause))
        {
            return default;
        }
        finally
        {
            scope.Transaction = transaction;
        }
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

    readonly record struct Encoded(Payload Payload, KeptMembers.Rewrite? Members, bool HasLocalTime);
}
