using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Why an operator's edit is impossible. Its caller adds what has become of the edit.</summary>
internal sealed class EditException(string why) : Exception(why);

/// <summary>What an operator has given for one row.</summary>
/// <param name="Key">Null if only the value of a tracked table says it.</param>
/// <param name="Json">The value.</param>
/// <param name="Type">The name of the value's class, if the tool has printed one.</param>
internal readonly record struct GivenRow(byte[]? Key, ReadOnlyMemory<byte> Json, string? Type = null);

/// <summary>The row that an edit would store.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Value">Its object.</param>
/// <param name="Stored">Its bytes; null for a null value.</param>
/// <param name="Members">What it keeps of the members that this build lacks.</param>
internal readonly record struct EditedRow(byte[] Key, object? Value, Payload? Stored, EditedMembers Members);

/// <summary>A table as an operator edits it on the leader: makes its rows from JSON, and writes them.</summary>
/// <remarks>Its methods throw <see cref="EditException"/>.</remarks>
internal sealed class EditedTable
{
    readonly TableStore _store;
    readonly IPayloadCodec _codec;
    readonly int _format;

    public EditedTable(TableStore store, IPayloadCodec codec, ReplicatedState state, string name)
    {
        (_store, _codec, _format) = (store, codec, state.Format);
        if (store.WhyInStandby is { } standby) throw new EditException($"The leader is in standby, because {standby}.");
        if (StoredTable.IsHidden(name))
            throw new EditException($"\"{name}\" is one of AkkaRaft's own tables. Edit a table of the application.");
        Table = store.Schema.Find(name) ?? throw new EditException(store.Schema.NoSuchTable(name));
        if (store.WhyUnusable(Table) is { } why)
            throw new EditException($"The leader's build cannot use the table: {why}.");
    }

    public StoredTable Table { get; }

    public bool IsCell => Table.KeyShape == DeclaredKeys.NoKey;

    /// <summary>The declared type of the rows, and its registered subclasses.</summary>
    public List<Type> Classes => field ??= HasRawValues ? [typeof(byte[])]
        : [.. _codec.TypesAssignableTo(Declared).Append(Declared).Distinct()];

    bool HasRawValues => Table.ValueType == typeof(ReadOnlyMemory<byte>);

    Type Declared => Table.ValueType ?? throw new EditException($"The leader's build does not declare "
        + $"\"{Table.Name}\", so it can only remove its rows. Transfer the leadership to a node whose build declares "
        + "it.");

    /// <summary>Checks what a <see cref="KeyParser"/> makes of a text.</summary>
    public static byte[] KeyOf(Func<byte[]> parse)
    {
        try
        {
            var key = parse();
            return key.Length <= KeyType.MaxBytes ? key : throw new EditException(
                $"The key has {key.Length} bytes; a table's keys have at most {KeyType.MaxBytes}.");
        }
        catch (ArgumentException wrong)
        {
            throw new EditException(wrong.Message);
        }
    }

    public Row Find(byte[] key) => Table.Rows.Find(key);

    /// <summary>Describes an edit, or with null a removal.</summary>
    public Proto.EditPreview Preview(byte[] key, Row row, EditedRow? edited) => new()
    {
        Key = KeyText.Of(key),
        Fingerprint = FingerprintOf(row),
        Before = row.Exists ? Shown(Table.ValueOf(row)) : null,
        After = edited is { } next ? Shown(next.Stored) : null,
    };

    /// <summary>It has the name of the row's form, because the form's number differs by node.</summary>
    public ByteString FingerprintOf(Row row)
    {
        if (!row.Exists) return ByteString.Empty;
        var (hash, form) = (new XxHash128(), Table.FormOf(row));
        hash.Append(Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{form?.SerializerId} {form?.Manifest}\n")));
        hash.Append(row.Value.Span);
        return ByteString.CopyFrom(hash.GetCurrentHash());
    }

    /// <param name="given">The key and the JSON.</param>
    /// <param name="row">The row that it replaces, if there is one.</param>
    /// <param name="isPatch">Whether the members that the JSON lacks are those of that row.</param>
    [SuppressMessage("Design", "CA1031", Justification = "Converters, callbacks and selectors may throw anything.")]
    public EditedRow Decode(GivenRow given, Row row, bool isPatch = false)
    {
        var old = row.Exists && Table.ValueType is not null ? _store.TryRead(Table, row) : default;
        if (isPatch && old.Error is { } unreadable)
            throw new EditException($"The row cannot be read, so it can only be replaced or removed: {unreadable}");
        var type = ClassOf(given.Type, old);
        try
        {
            var members = old.Value is null ? EditedMembers.OfNewValue()
                : new EditedMembers(ObjectsOf(Table.ValueOf(row)), new HeldNumbers(FormsOf(row, old.Value)));
            if (isPatch && old.Value is not null) members.Patch(old.Value);
            var value = _codec.ReadShown(given.Json.Span, type, members);
            if (value is null && (Table.IsTracked || !ContractMember.CanBeNull(Declared)))
                throw new EditException($"\"{Table.Name}\" cannot store null. Remove the row instead.");
            return new EditedRow(CheckedKey(given.Key, value), value, Encode(value, members, old), members);
        }
        catch (Exception cause) when (cause is not (EditException or RaftInvariantException)
            && !ProcessFaults.IsOutOfMemory(cause))
        {
            throw new EditException($"The key and the JSON do not make a row of \"{Table.Name}\": "
                + $"{QuotedError.WithoutOutcome(UserErrors.MessageOf(cause)).TrimEnd('.')}.");
        }
    }

    /// <summary>Whether a stored row has the value already, even if another build has written it.</summary>
    public bool Holds(Row row, EditedRow edited)
    {
        if (edited.Stored is null || Table.ValueOf(row) is not { } stored)
            return edited.Stored is null && row.Form == Row.NoValue;
        if (stored.Bytes.Span.SequenceEqual(edited.Stored.Bytes.Span))
            return HasRawValues || Table.Holds(row, edited.Stored);
        return !HasRawValues && _store.TryRead(Table, row).Value is { } old && old.GetType() == edited.Value!.GetType()
            && _codec.Normalized(old).Span.SequenceEqual(_codec.Normalized(edited.Value).Span);
    }

    /// <summary>Writes the row in the running transaction, as a handler would.</summary>
    public void Put(EditedRow row, KeptMembers kept) => Write(() =>
    {
        kept.Adopt(row.Members);
        if (!HasRawValues) _store.Put(Table, row.Key, row.Value, tracks: false);
        else _store.Put(Table, row.Key, new ReadOnlyMemory<byte>((byte[])row.Value!), tracks: false);
    });

    /// <summary>A removal decodes nothing. It finds the row's index entries through its reverse row.</summary>
    public void Remove(byte[] key) => Write(() => _store.Remove(Table, key));

    static void Write(Action write)
    {
        try
        {
            write();
        }
        catch (InvalidOperationException rejected) when (Misuse.Is(rejected))
        {
            throw new EditException(rejected.Message);
        }
    }

    static Proto.ShownValue Shown(Payload? value) =>
        new() { Type = value is null ? "" : PayloadText.TypeOf(value), Json = PayloadText.Of(value, raw: false) };

    byte[] CheckedKey(byte[]? key, object? value)
    {
        // The shape admits more than the type does, such as 300 for a byte. No handler could read such a key.
        if (key is not null && Table.KeyType is { } keys && !keys.Encode(keys.Decode(key)).SequenceEqual(key))
            throw new EditException($"{KeyText.Of(key)} is not a key of the type {keys.Type}.");
        if (!Table.IsTracked) return key!;
        var own = Table.KeyType!.Encode(Table.KeyOf!(value!));
        if (key is null) return [.. own];
        return own.SequenceEqual(key) ? key : throw new EditException(
            $"The value has the key {KeyText.Of(own)}, and the row has {KeyText.Of(key)}. To give a row another key, "
            + "remove it, and put it under the new key.");
    }

    Payload? Encode(object? value, EditedMembers members, RowTrial old)
    {
        if (value is null) return null;
        members.CarryToRow(value);
        var stored = _codec.EncodeStored(value, _format, borrows: false,
            members.Carried.Count == 0 ? null : members.Carried.GetValueOrDefault);
        if (old.Unknown?.Intersect(members.LostIn(ObjectsOf(stored))).ToList() is [var (owner, member), ..])
            throw new EditException($"The row would lose the member \"{member}\" of {owner}, which the leader's build "
                + "lacks. Give that member as state shows it. In a struct, only a leader whose build has it can keep "
                + "it.");
        return stored;
    }

    // The second form has the current names of the members, and the defaults of those that an old row lacks.
    IEnumerable<Payload?> FormsOf(Row row, object value)
    {
        yield return Table.ValueOf(row);
        yield return _codec.EncodeStored(value, _format, borrows: false);
    }

    List<DecodedObject> ObjectsOf(Payload? value)
    {
        List<DecodedObject> objects = [];
        try
        {
            if (RowValues.IsSerialized(value)) _codec.InspectObjects(value, objects);
        }
        catch (PayloadUnreadableException)
        {
            // A row of a renamed class is read under its table's type, and then has no unknown members.
            return [];
        }

        return objects;
    }

    // A value's JSON does not name its class. Unless its line does, a row of a subclass keeps the class that it has.
    Type ClassOf(string? name, RowTrial old)
    {
        if (HasRawValues) return typeof(byte[]);
        // Without subclasses the name does not matter, and may be a former one.
        var named = name is null || Classes.Count == 1 || PlainTypes.IsPlain(Declared) ? null
            : ShownTypes.Named(name, Classes) is [var only] ? only
            : throw new EditException($"\"{name}\" is not one of the classes of the rows of \"{Table.Name}\", which "
                + $"are {string.Join(", ", Classes.Where(one => !one.IsAbstract).Select(ShownTypes.FullName))}.");
        var type = named ?? old.Value?.GetType() ?? CollectionNames.DefaultFor(Declared);
        if (type is null || type == typeof(object) || type.IsAbstract)
            throw new EditException($"The rows of \"{Table.Name}\" have subclasses of {Declared}, and there is no "
                + "readable row whose class the new value could take. Add the row with a command, or import it with "
                + $"its class as \"{ShownTypes.Member}\".");
        return !_codec.IsBound(type) ? type : throw new EditException(
            $"{type} has a serializer of its own, and no JSON. Correct the row with a command, or remove it.");
    }
}
