using System.Text;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>In the step of a version, a table's rows go to another table, or are dropped if that is null.</summary>
internal sealed record TableMove(int Version, string From, string? To);

/// <summary>Collects what one run of the pending steps writes, as <see cref="MigrationPieces"/>.</summary>
internal sealed class MigrationWrites(int entryBytes, bool keepsPieces = true)
{
    const int UsualEntryBytes = 64 * 1024;

    readonly int _pieceBytes = entryBytes - MigrationPieces.Overhead;
    readonly TransactionWriter _writer = new();
    readonly List<StateWrite> _chunk = [];
    int _chunks;

    public TransactionScope Transaction { get; } = new() { IsMigration = true };

    /// <summary>The transactions that store the pieces, in order.</summary>
    public Queue<Payload> Pieces { get; } = [];

    /// <summary>All calls of <c>DropTable</c> and <c>RenameTable</c> in order, also those that found no rows.</summary>
    public List<TableMove> Moves { get; } = [];

    /// <summary>For a run whose writes nobody needs. It serializes them, because that may fail.</summary>
    public static MigrationWrites ToDiscard() => new(UsualEntryBytes, keepsPieces: false);

    /// <summary>For a run whose pieces never reach a log.</summary>
    public static MigrationWrites ToRehearse() => new(UsualEntryBytes);

    /// <summary>Call it before the table is dropped.</summary>
    public void AddDrop(string name) => Add(Proto.WriteKind.Drop, name, []);

    /// <summary>Call it before the rows are moved.</summary>
    public void AddRename(string from, StoredTable to) => Add(Proto.WriteKind.Rename, from,
        new Proto.WriteTarget { Name = to.Name, KeyShape = to.KeyShape }.ToByteArray());

    /// <summary>Serializes the writes to tables since the last call, and then these.</summary>
    public void Flush(params IEnumerable<StateWrite> others)
    {
        var bytes = 0L;
        foreach (var write in Transaction.Writes.Concat(others))
        {
            if (bytes + write.Size > _pieceBytes)
            {
                EndChunk();
                bytes = 0;
            }

            _chunk.Add(write);
            bytes += write.Size;
        }

        EndChunk();
        Transaction.ForgetWrites();
    }

    // A row refers to its serializer by a number, and dropping or renaming a table renumbers those. So earlier writes
    // are serialized now, and later ones begin a new chunk, which a replica reads only after it has applied this one.
    void Add(Proto.WriteKind kind, string table, byte[] value) =>
        Flush(new StateWrite(kind, Row.Of(Encoding.UTF8.GetBytes(table), Row.NoValue, value)));

    void EndChunk()
    {
        if (_chunk.Count == 0) return;
        var bytes = _writer.Write(new Transaction(_chunk), MigrationPieces.Name).Bytes.Span;
        for (var offset = 0; keepsPieces && offset < bytes.Length; offset += _pieceBytes)
        {
            var length = Math.Min(_pieceBytes, bytes.Length - offset);
            Pieces.Enqueue(MigrationPieces.Storing(_chunks, offset, bytes.Slice(offset, length)));
        }

        _chunk.Clear();
        _chunks++;
    }
}
