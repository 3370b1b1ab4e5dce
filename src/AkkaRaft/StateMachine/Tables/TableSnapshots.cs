using System.Buffers;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Encodes tables in a snapshot, by name: a <c>SavedTable</c>, then its rows by key, each framed.</summary>
internal static class TableSnapshots
{
    const int PieceBytes = 64 * 1024;

    public static StateContent Write(IReadOnlyList<TableImage> tables) =>
        new(() => Header(tables.Count), () => Pieces(tables).ToAsyncEnumerable());

    public static Proto.SnapshotHeader Header(int tables) =>
        new() { Version = Formats.Tables, Form = Proto.SnapshotForm.Tables, Tables = tables };

    public static Proto.SavedTable HeaderOf(TableImage table) => new()
    {
        Name = table.Name,
        KeyShape = table.KeyShape,
        KeyEnums = { table.KeyEnums },
        Rows = table.Rows.Count,
        Forms = { table.Forms.Select(form => new Proto.ValueForm
            { Serializer = form.SerializerId, Manifest = form.Manifest }) },
    };

    public static ImmutableArray<ValueForm> FormsOf(Proto.SavedTable table) =>
        [.. table.Forms.Select(form => new ValueForm(form.Serializer, form.Manifest))];

    /// <summary>Reads the tables in turn. Each table's rows must be read before the next table.</summary>
    public static async IAsyncEnumerable<SavedTable> Read(Proto.SnapshotHeader header, SnapshotReader reader)
    {
        for (var i = 0; i < header.Tables; i++)
        {
            var table = Parser<Proto.SavedTable>.Read(await SnapshotLayout.ReadMessage(reader, "a table"));
            yield return new SavedTable(
                table.Name, table.KeyShape, [.. table.KeyEnums], FormsOf(table), Rows(table, reader));
        }

        await reader.RequireEnd();
    }

    static IEnumerable<ReadOnlyMemory<byte>> Pieces(IReadOnlyList<TableImage> tables)
    {
        var piece = new ArrayBufferWriter<byte>(2 * PieceBytes);
        foreach (var table in tables)
        {
            piece.Write(SnapshotLayout.Framed(HeaderOf(table)));
            foreach (var row in table.Rows.Scan())
            {
                SnapshotFrames.Write(piece, row.Bytes);
                if (piece.WrittenCount < PieceBytes) continue;
                yield return piece.WrittenMemory;
                piece.ResetWrittenCount();
            }
        }

        if (piece.WrittenCount > 0) yield return piece.WrittenMemory;
    }

    static async IAsyncEnumerable<Row> Rows(Proto.SavedTable table, SnapshotReader reader)
    {
        var what = $"a row of table \"{table.Name}\"";
        for (var i = 0L; i < table.Rows; i++)
        {
            var row = new Row(await SnapshotLayout.ReadMessage(reader, what));
            yield return row.IsWellFormed && row.Form <= table.Forms.Count
                ? row
                : throw WireChecks.Bad($"{what} is malformed");
        }
    }
}

/// <summary>A table while its snapshot is read.</summary>
internal readonly record struct SavedTable(string Name, string KeyShape, ImmutableArray<string> KeyEnums,
    ImmutableArray<ValueForm> Forms, IAsyncEnumerable<Row> Rows);
