using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Previews and applies an operator's edit of one row, on the leader.</summary>
/// <remarks>
/// <see cref="Apply"/> takes the place of a handler, and writes as one does. So an edit is an ordinary transaction: it
/// maintains the indexes, obeys the unique ones, waits for an unfinished one, and never runs during a migration.
/// </remarks>
internal sealed class RowEditor(TableStore store, IPayloadCodec codec, ReplicatedState state)
{
    public const string NotTransactional = "Rows can be edited only in a group that runs a TransactionalStateMachine, "
        + "and this one does not. Nothing was changed. Correct the row with a command.";

    /// <summary>Checks the edit against the committed state, and describes it. It changes nothing.</summary>
    /// <exception cref="RequestRefusedException">The edit is impossible.</exception>
    public Proto.EditPreview Preview(Proto.RowEdit edit)
    {
        var (table, key, row) = Find(edit);
        return new Proto.EditPreview
        {
            Key = KeyText.Of(key),
            Fingerprint = FingerprintOf(table, row),
            Before = row.Exists ? Shown(table.ValueOf(row)) : null,
            After = edit.HasJson ? Shown(Decode(edit.Json, table, key, row).Stored) : null,
        };
    }

    /// <summary>Writes the edit in the running transaction.</summary>
    /// <inheritdoc cref="Preview" path="/exception" />
    public void Apply(Proto.RowEdit edit, KeptMembers kept)
    {
        var (table, key, row) = Find(edit);
        if (FingerprintOf(table, row) != edit.Fingerprint)
            throw new RequestRefusedException("The row has changed since it was shown, so the edit was not applied. "
                + "Look at the row again, and then repeat the edit.") { Status = RowEditFormat.RowHasChanged };
        try
        {
            // A removal decodes nothing. It finds the row's index entries through its reverse row.
            if (!edit.HasJson)
            {
                store.Remove(table, key);
                return;
            }

            var (value, _, edited) = Decode(edit.Json, table, key, row);
            kept.Adopt(edited);
            if (!HasRawValues(table)) store.Put(table, key, value, tracks: false);
            else store.Put(table, key, new ReadOnlyMemory<byte>((byte[])value!), tracks: false);
        }
        catch (InvalidOperationException rejected) when (Misuse.Is(rejected))
        {
            throw Refusal(rejected.Message);
        }
    }

    static RequestRefusedException Refusal(string why) => new($"The edit is refused, and nothing was changed. {why}");

    static bool HasRawValues(StoredTable table) => table.ValueType == typeof(ReadOnlyMemory<byte>);

    static Proto.ShownValue Shown(Payload? value) =>
        new() { Type = value is null ? "" : PayloadText.TypeOf(value), Json = PayloadText.Of(value, raw: false) };

    // It has the form's name and not its number, which differs by node: the edit may reach another leader.
    static ByteString FingerprintOf(StoredTable table, Row row)
    {
        if (!row.Exists) return ByteString.Empty;
        var (hash, form) = (new XxHash128(), table.FormOf(row));
        hash.Append(Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{form?.SerializerId} {form?.Manifest}\n")));
        hash.Append(row.Value.Span);
        return ByteString.CopyFrom(hash.GetCurrentHash());
    }

    (StoredTable Table, byte[] Key, Row Row) Find(Proto.RowEdit edit)
    {
        if (store.WhyInStandby is { } standby) throw Refusal($"The leader is in standby, because {standby}.");
        if (StoredTable.IsHidden(edit.Table))
            throw Refusal($"\"{edit.Table}\" is one of AkkaRaft's own tables. Edit a table of the application.");
        var table = store.Schema.Find(edit.Table) ?? throw Refusal(store.Schema.NoSuchTable(edit.Table));
        if (store.WhyUnusable(table) is { } why) throw Refusal($"The leader's build cannot use the table: {why}.");
        if (edit.HasKey == (table.KeyShape == DeclaredKeys.NoKey))
            throw Refusal(edit.HasKey ? $"\"{table.Name}\" is a cell, which has no key. Omit the key."
                : $"\"{table.Name}\" is a table. Give the key of one row.");
        try
        {
            var key = edit.HasKey ? new KeyParser(table.KeyShape).Whole(edit.Key) : [];
            return key.Length <= KeyType.MaxBytes ? (table, key, table.Rows.Find(key))
                : throw Refusal($"The key has {key.Length} bytes; a table's keys have at most {KeyType.MaxBytes}.");
        }
        catch (ArgumentException wrong)
        {
            throw Refusal(wrong.Message);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Converters, callbacks and selectors may throw anything.")]
    (object? Value, Payload? Stored, EditedMembers Edited) Decode(string json, StoredTable table, byte[] key, Row row)
    {
        var old = row.Exists && table.ValueType is not null ? store.TryRead(table, row) : default;
        var type = TypeOfValue(table, old);
        try
        {
            // The shape admits more than the type does, such as 300 for a byte. No handler could read such a key.
            if (table.KeyType is { } keys && !keys.Encode(keys.Decode(key)).SequenceEqual(key))
                throw Refusal($"{KeyText.Of(key)} is not a key of the type {keys.Type}.");
            var edited = new EditedMembers(old.Value is null ? [] : ObjectsOf(table.ValueOf(row)),
                new HeldNumbers(FormsOf(table, row, old)));
            if (codec.ReadShown(json, type, edited) is not { } value)
                return !table.IsTracked && ContractMember.CanBeNull(table.ValueType!) ? (null, null, edited)
                    : throw Refusal($"\"{table.Name}\" cannot store null. Remove the row instead.");
            if (table.IsTracked && table.KeyType!.Encode(table.KeyOf!(value)) is var own && !own.SequenceEqual(key))
                throw Refusal($"The value has the key {KeyText.Of(own)}, and the row has {KeyText.Of(key)}. To give "
                    + "a row another key, remove it, and put it under the new key.");
            edited.CarryToRow(value);
            var stored = codec.EncodeStored(value, state.Format, borrows: false, edited.Carried.GetValueOrDefault);
            if (old.Unknown?.Intersect(edited.LostIn(ObjectsOf(stored))).ToList() is [var (owner, member), ..])
                throw Refusal($"The row would lose the member \"{member}\" of {owner}, which the leader's build lacks. "
                    + "Give that member as state shows it. In a struct, only a leader whose build has it can keep it.");
            return (value, stored, edited);
        }
        catch (Exception cause) when (cause is not (RequestRefusedException or RaftInvariantException)
            && !ProcessFaults.IsOutOfMemory(cause))
        {
            throw Refusal($"The key and the JSON do not make a row of \"{table.Name}\": "
                + $"{QuotedError.WithoutOutcome(UserErrors.MessageOf(cause)).TrimEnd('.')}.");
        }
    }

    // The second form has the current names of the members, and the defaults of those that an old row lacks.
    IEnumerable<Payload?> FormsOf(StoredTable table, Row row, RowTrial old)
    {
        if (row.Exists) yield return table.ValueOf(row);
        if (old.Value is { } value) yield return codec.EncodeStored(value, state.Format, borrows: false);
    }

    List<DecodedObject> ObjectsOf(Payload? value)
    {
        List<DecodedObject> objects = [];
        try
        {
            if (RowValues.IsSerialized(value)) codec.InspectObjects(value, objects);
        }
        catch (PayloadUnreadableException)
        {
            // A row of a renamed class is read under its table's type, and then has no unknown members.
            return [];
        }

        return objects;
    }

    // JSON does not name the class of the row itself, so a row of a subclass keeps the class that it has.
    Type TypeOfValue(StoredTable table, RowTrial old)
    {
        var declared = table.ValueType ?? throw Refusal($"The leader's build does not declare \"{table.Name}\", so "
            + "it can only remove its rows. Transfer the leadership to a node whose build declares it.");
        if (HasRawValues(table)) return typeof(byte[]);
        var type = old.Value?.GetType() ?? CollectionNames.DefaultFor(declared);
        if (type is null || type == typeof(object))
            throw Refusal($"The rows of \"{table.Name}\" have subclasses of {declared}, and there is no readable row "
                + "whose class the new value could take. Add the row with a command.");
        return !codec.IsBound(type) ? type : throw Refusal(
            $"{type} has a serializer of its own, and no JSON. Correct the row with a command, or remove it.");
    }
}
