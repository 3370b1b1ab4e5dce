using System.Buffers.Binary;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Storage;

/// <summary>A snapshot in a file of tables. Its parts give its length and checksum without reading a row.</summary>
/// <param name="File">Where it is.</param>
/// <param name="Index">Its last entry, which is also its version in the file.</param>
/// <param name="Parts">The messages before the tables, then each table. No flush uses an id twice.</param>
internal sealed record TableVersion(TableFile File, long Index, ImmutableArray<TablePart> Parts)
{
    public long Length => Parts.Sum(part => part.Bytes + (SnapshotLayout.LengthBytes * part.Count)
        + (part.Header is { } header ? SnapshotLayout.LengthBytes + header.Length : 0));

    public ulong Checksum => Parts.Aggregate(0UL,
        (sum, part) => sum + part.Sum + (part.Header is { } header ? SnapshotChecksum.OfMessage(header) : 0));

    /// <summary>
    /// Opens the file of a directory's newest slot. A flush is committed before the directory names it, so the file
    /// may be ahead; then that is the snapshot. It was taken of durable, committed entries, like any other.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is missing, corrupt, too old, or another node's.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static (SnapshotSlot Slot, TableVersion Version) Recover(TableFile file, SnapshotSlot slot)
    {
        var head = Parser<Proto.TableFileHead>.Read(CheckedFile.Unseal(file.ReadHead(), $"the head of {file.Path}"));
        WireChecks.Version(head.Version);
        if (head.Identity != slot.Tables!.Value.Identity) throw file.Corrupt("it belongs to another node");
        var snapshot = head.Flushed is null ? slot.Snapshot : SnapshotFormat.Read(head.Flushed);
        file.Identity = head.Identity;
        var version = new TableVersion(file, snapshot.Last.Index.Value, [.. head.Parts.Select(part => new TablePart(
            part.Id, part.HasHeader ? part.Header.ToByteArray() : null, part.Rows, part.Bytes, part.Sum))]);
        if (snapshot.Last.Index < slot.Snapshot.Last.Index || version.Checksum != snapshot.Checksum)
            throw file.Corrupt($"it is an older copy, which ends before entry {slot.Snapshot.Last}");
        return (version.ToSlot(slot.Number, snapshot.Meta), version);
    }

    public SnapshotSlot ToSlot(int number, SnapshotMeta mark) =>
        new(number, new StoredSnapshot(mark, Length, Checksum), 0, 0) { Tables = (File.Number, File.Identity) };

    /// <param name="flushed">Null for a snapshot that came from elsewhere: only the directory knows its mark.</param>
    public byte[] ToHead(SnapshotMeta? flushed) => CheckedFile.Seal(new Proto.TableFileHead
    {
        Version = Formats.Tables,
        Identity = File.Identity,
        Flushed = flushed is null ? null : SnapshotFormat.Write(new StoredSnapshot(flushed, Length, Checksum)),
        Parts = { Parts.Select(Write) },
    }.ToByteArray());

    static Proto.TablePart Write(TablePart part)
    {
        var written = new Proto.TablePart { Id = part.Id, Rows = part.Count, Bytes = part.Bytes, Sum = part.Sum };
        if (part.Header is { } header) written.Header = ByteString.CopyFrom(header);
        return written;
    }
}

/// <summary>The rows of one table of a file, each of which is a message of the snapshot.</summary>
/// <param name="Id">The table's number in the file.</param>
/// <param name="Header">Its <c>SavedTable</c>. Null for the part before the tables, whose rows have the messages as
/// values and their places as keys.</param>
/// <param name="Count">Of the messages.</param>
/// <param name="Bytes">Of the messages.</param>
/// <param name="Sum">Of their checksums.</param>
internal readonly record struct TablePart(int Id, byte[]? Header, long Count = 0, long Bytes = 0, ulong Sum = 0)
{
    public TablePart With(ReadOnlySpan<byte> message) => this with
    {
        Count = Count + 1, Bytes = Bytes + message.Length, Sum = Sum + SnapshotChecksum.OfMessage(message),
    };

    /// <summary>The row for the message that comes next.</summary>
    public Row RowOf(ReadOnlySpan<byte> message)
    {
        if (Header is not null) return new Row(message.ToArray());
        Span<byte> key = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, Count);
        return Row.Of(key, Row.NoValue, message);
    }

    public ReadOnlySpan<byte> MessageIn(Row row) => Header is null ? row.Value.Span : row.Bytes;
}
