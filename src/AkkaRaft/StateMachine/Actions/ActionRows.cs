using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Converts timers, outbox messages and feed changes to and from rows with protobuf values.</summary>
internal static class ActionRows
{
    const int RowsPerMessage = 64;

    public static Row Of(ReadOnlySpan<byte> key, IMessage value)
    {
        var row = Row.Of(key, Row.NoValue, value.CalculateSize(), out var target);
        value.WriteTo(target);
        return row;
    }

    public static Proto.Timer TimerIn(Row row) => Proto.Timer.Parser.ParseFrom(row.Value.Span);

    public static Proto.OutboxMessage MessageIn(Row row) => Proto.OutboxMessage.Parser.ParseFrom(row.Value.Span);

    public static Proto.Change ChangeIn(Row row) => Proto.Change.Parser.ParseFrom(row.Value.Span);

    public static Payload PayloadOf(Proto.Payload stored) => EntryFormat.Read(stored, "payload");

    public static SectionImage Image(RowTree.Frozen rows) => new(
        (int)((rows.Count + RowsPerMessage - 1) / RowsPerMessage),
        rows.Scan().Chunk(RowsPerMessage).Select(batch =>
            new Proto.SavedRows { Rows = { batch.Select(row => UnsafeByteOperations.UnsafeWrap(row.Bytes)) } }));

    public static IEnumerable<Row> In(Proto.SavedRows saved) => saved.Rows.Select(bytes =>
        new Row(bytes.ToByteArray()) is { IsWellFormed: true } row ? row : throw WireChecks.Bad("a row is malformed"));

    /// <summary>A row to compare across replicas; decoded, so that the build that wrote it is irrelevant.</summary>
    public static ComparedRow Compared(string table, object key, Func<Payload, CanonicalBytes> canonical,
        Func<(IMessage, Payload?)> read)
    {
        var encoded = new System.Buffers.ArrayBufferWriter<byte>(32);
        KeyEncoding.Write(encoded, key);
        return new ComparedRow(table, encoded.WrittenMemory, () =>
        {
            var (rest, payload) = read();
            byte[] bytes = [.. rest.ToByteArray(), .. payload is null ? [] : canonical(payload).Bytes.Span];
            return new CanonicalBytes(bytes);
        });
    }
}
