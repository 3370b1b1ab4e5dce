using System.Text;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The hidden table in which the writes of a migration wait for the agreement that raises the version. They may be far
/// too large for one entry, and must still take effect all at once. As rows they need nothing new from replication,
/// snapshots or backups.
/// </summary>
/// <remarks>
/// The writes are divided into chunks, each a serialized transaction. A piece is a row with the key (chunk, offset).
/// Only a chunk with a large row has more than one piece.
/// </remarks>
internal static class MigrationPieces
{
    /// <summary>The name of the table, and the command type of the transactions that write it.</summary>
    public const string Name = "~migration";

    /// <summary>What a piece's transaction takes besides the piece, rounded up.</summary>
    public const int Overhead = 128;

    static readonly KeyType Keys = new(typeof((int Chunk, int Offset)));

    /// <summary>The transaction that stores a piece.</summary>
    public static Payload Storing(int chunk, int offset, ReadOnlySpan<byte> bytes)
    {
        var table = new StoredTable(Name, Keys.Shape);
        return Of(Proto.WriteKind.Put, table, table.RowOf(Keys.Encode((chunk, offset)), ValueForm.Bytes, bytes));
    }

    /// <summary>The transaction with which a leader abandons its own attempt.</summary>
    public static Payload Discarding() => Of(Proto.WriteKind.Clear, new StoredTable(Name, Keys.Shape), default);

    /// <summary>Applies the stored writes, and removes them. No code of the application runs.</summary>
    public static void Apply(TableStore tables, ReplicatedState state, LogIndex agreement, MachineActivity activity)
    {
        foreach (var writes in TakeWrites(tables))
        {
            // This shows progress, so that a large migration is not reported as a stall.
            activity.Begin(MachineWork.Entry, agreement.Value);
            foreach (var write in writes) Apply(write, tables, state, agreement);
        }
    }

    /// <summary>On a fork of the tables: stores and applies the pieces, as every replica will.</summary>
    public static void Rehearse(Queue<Payload> pieces, TableStore tables, ReplicatedState state)
    {
        // An abandoned attempt may have left some.
        tables.Schema.Drop(Name);
        var reader = new TransactionReader(tables);
        while (pieces.TryDequeue(out var piece))
        {
            foreach (var write in reader.Read(piece).Writes) write.ApplyToTable(undo: null);
        }

        foreach (var write in TakeWrites(tables).SelectMany(writes => writes))
        {
            // Timers, the outbox and feeds have no fork.
            if (write is { Table: not null } or { Kind: Proto.WriteKind.Drop or Proto.WriteKind.Rename })
                Apply(write, tables, state, state.Applied);
        }
    }

    // Each list is read only after the one before it is applied, and is valid until the next one is requested.
    static IEnumerable<List<StateWrite>> TakeWrites(TableStore tables)
    {
        if (tables.Schema.Find(Name)?.Rows is not { } pieces) yield break;
        tables.Schema.Drop(Name);
        var reader = new TransactionReader(tables);
        foreach (var chunk in ChunksIn(pieces))
            yield return reader.Read(new Payload(Payload.TransactionId, Name, chunk)).Writes;
    }

    static void Apply(StateWrite write, TableStore tables, ReplicatedState state, LogIndex agreement)
    {
        switch (write.Kind)
        {
            case Proto.WriteKind.Drop:
                tables.Schema.Drop(Encoding.UTF8.GetString(write.Key));
                break;
            case Proto.WriteKind.Rename:
                var target = Parser<Proto.WriteTarget>.Read(write.Value);
                tables.Schema.Rename(Encoding.UTF8.GetString(write.Key), tables.Named(target.Name, target.KeyShape));
                break;
            case Proto.WriteKind.Publish:
                // A reader may have got a position between the step's index and the agreement, with the old state. It
                // would miss a change that had the step's index.
                var position = ActionOrdinal.Of(write.Key) with { Index = agreement.Value };
                (write with { Row = Row.Of(position.Key, Row.NoValue, write.Value) }).ApplyTo(state);
                break;
            default:
                write.ApplyTo(state);
                break;
        }
    }

    // Each chunk is valid until the next one is requested.
    static IEnumerable<ReadOnlyMemory<byte>> ChunksIn(TableRows pieces)
    {
        var chunk = new System.Buffers.ArrayBufferWriter<byte>();
        foreach (var piece in pieces.Scan(KeyRange.All))
        {
            if (Keys.Decode(piece.Key) is (int, 0) && chunk.WrittenCount > 0)
            {
                yield return chunk.WrittenMemory;
                chunk.ResetWrittenCount();
            }

            piece.Value.CopyTo(chunk.GetMemory(piece.Value.Length));
            chunk.Advance(piece.Value.Length);
        }

        if (chunk.WrittenCount > 0) yield return chunk.WrittenMemory;
    }

    static Payload Of(Proto.WriteKind kind, StoredTable table, Row row) =>
        new TransactionWriter().Write(new Transaction([new StateWrite(kind, row) { Table = table }]), Name);
}
