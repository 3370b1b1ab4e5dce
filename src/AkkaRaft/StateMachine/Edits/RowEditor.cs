using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Previews and applies an operator's edits of rows, on the leader.</summary>
/// <remarks>
/// An edit takes the place of a handler, and writes as one does. So it is an ordinary transaction: it maintains the
/// indexes, obeys the unique ones, waits for an unfinished one, and never runs during a migration.
/// </remarks>
internal sealed class RowEditor(TableStore store, IPayloadCodec codec, ReplicatedState state)
{
    public const string NotTransactional = "Rows can be edited only in a group that runs a TransactionalStateMachine, "
        + "and this one does not. Nothing was changed. Correct the row with a command.";

    /// <summary>Checks the edit against the committed state, and describes it. It changes nothing.</summary>
    /// <exception cref="RequestRefusedException">The edit is impossible.</exception>
    public Proto.EditPreview Preview(Proto.RowEdit edit) => OrRefusal(() =>
    {
        var (table, key, row) = Find(edit);
        return table.Preview(key, row, edit.HasJson ? Decode(edit, table, key, row) : null);
    });

    /// <summary>Checks the lines of a patch or an import against the committed state. It changes nothing.</summary>
    /// <exception cref="RequestRefusedException">A line is wrong. The message has its number.</exception>
    public Proto.InspectedPage Check(Proto.RowLines lines) => OrRefusal(() => lines.Use == Proto.LinesUse.Patch
        ? new Proto.InspectedPage { Previews = { new RowPatch(LinesOf(lines)).Preview() } }
        : new Proto.InspectedPage { Claims = Import(lines).Check() }, prefix: "");

    /// <summary>Writes a <c>RowEdit</c> or an <c>OperatorCommand</c> in the running transaction.</summary>
    /// <returns>The command's result, if it has one.</returns>
    /// <inheritdoc cref="Preview" path="/exception" />
    public byte[]? Apply(object edit, TransactionScope transaction) => edit switch
    {
        Proto.OperatorCommand { Purge: { } purge } => DropResults(purge, transaction),
        Proto.OperatorCommand { Lines: var lines } => OrRefusal(() => Apply(lines, transaction.Kept), prefix: ""),
        _ => OrRefusal(() => Apply((Proto.RowEdit)edit, transaction.Kept)),
    };

    static T OrRefusal<T>(Func<T> work, string prefix = "The edit is refused, and nothing was changed. ")
    {
        try
        {
            return work();
        }
        catch (EditException impossible)
        {
            throw new RequestRefusedException(prefix + impossible.Message);
        }
    }

    static EditedRow Decode(Proto.RowEdit edit, EditedTable table, byte[] key, Row row) =>
        table.Decode(new GivenRow(key, Encoding.UTF8.GetBytes(edit.Json)), row);

    byte[]? Apply(Proto.RowEdit edit, KeptMembers kept)
    {
        var (table, key, row) = Find(edit);
        if (table.FingerprintOf(row) != edit.Fingerprint)
            throw new RequestRefusedException("The row has changed since it was shown, so the edit was not applied. "
                + "Look at the row again, and then repeat the edit.") { Status = RowEditFormat.RowHasChanged };
        if (edit.HasJson) table.Put(Decode(edit, table, key, row), kept);
        else table.Remove(key);
        return null;
    }

    byte[]? Apply(Proto.RowLines lines, KeptMembers kept)
    {
        if (lines.Use != Proto.LinesUse.Patch) return Import(lines).Apply(kept).ToByteArray();
        new RowPatch(LinesOf(lines)).Apply(lines.Fingerprints, kept);
        return null;
    }

    byte[]? DropResults(Proto.ResultsPurge purge, TransactionScope transaction)
    {
        var keys = new IdempotencyTables(store);
        var next = keys.DropResults(purge);
        transaction.Writes.AddRange(keys.Writes);
        return next;
    }

    RowLineReader LinesOf(Proto.RowLines lines) =>
        new(new EditedTable(store, codec, state, lines.Table), codec, lines);

    RowImport Import(Proto.RowLines lines) => new(LinesOf(lines), lines.Use, store.Indexes);

    (EditedTable Table, byte[] Key, Row Row) Find(Proto.RowEdit edit)
    {
        var table = new EditedTable(store, codec, state, edit.Table);
        if (edit.HasKey == table.IsCell)
            throw new EditException(edit.HasKey ? $"\"{table.Table.Name}\" is a cell, which has no key. Omit the key."
                : $"\"{table.Table.Name}\" is a table. Give the key of one row.");
        var key = edit.HasKey ? EditedTable.KeyOf(() => new KeyParser(table.Table.KeyShape).Whole(edit.Key)) : [];
        return (table, key, table.Find(key));
    }
}
