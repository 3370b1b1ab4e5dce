using System.Buffers.Binary;
using System.IO.Hashing;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Storage;

/// <summary>A snapshot stored in a table file. Its parts give its length and checksum without a scan.</summary>
/// <param name="File">The file that holds it.</param>
/// <param name="Index">The index of its last entry, which is also its version in the file.</param>
/// <param name="Parts">The messages before the tables, then each table. No flush uses an id twice.</param>
internal sealed record TableVersion(TableFile File, long Index, ImmutableArray<TablePart> Parts)
{
    public long Length => Parts.Sum(part => part.Bytes + (SnapshotFrames.LengthBytes * part.Count)
        + (part.Header is { } header ? SnapshotFrames.LengthBytes + header.Length : 0));

    public ulong Checksum => Parts.Aggregate(0UL,
        (sum, part) => sum + part.Sum + (part.Header is { } header ? SnapshotChecksum.OfMessage(header) : 0));

    /// <summary>
    /// Opens the file of the newest slot (snapshot) in the directory, the stored list of snapshots. A flush of changed
    /// rows is committed before the directory lists it, so the file may be ahead. Then that flush is the snapshot: like
    /// any other, it covers only durable, committed entries.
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

    public SnapshotSlot ToSlot(int number, SnapshotMeta meta) =>
        new(number, new StoredSnapshot(meta, Length, Checksum), 0, 0) { Tables = (File.Number, File.Identity) };

    /// <summary>Encodes the file's head, in the write that completes this version.</summary>
    /// <param name="owner">Identifies the node. The file's first version derives the file's identity from it.</param>
    /// <param name="flushed">Null for an imported snapshot, whose metadata only the directory has.</param>
    public byte[] ToHead(string owner, SnapshotMeta? flushed)
    {
        if (File.Identity == 0) File.Identity = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(owner), (long)Checksum) | 1;
        return CheckedFile.Seal(new Proto.TableFileHead
        {
            Version = Formats.Tables,
            Identity = File.Identity,
            Flushed = flushed is null ? null : SnapshotFormat.Write(new StoredSnapshot(flushed, Length, Checksum)),
            Parts = { Parts.Select(Write) },
        }.ToByteArray());
    }

    static Proto.TablePart Write(TablePart part)
    {
        var written = new Proto.TablePart { Id = part.Id, Rows = part.Count, Bytes = part.Bytes, Sum = part.Sum };
        if (part.Header is { } header) written.Header = ByteString.CopyFrom(header);
        return written;
    }
}

/// <summary>Describes one table of a table file. Each of its rows is one message of the snapshot.</summary>
/// <param name="Id">The table's number in the file.</param>
/// <param name="Header">Its <c>SavedTable</c>. Null for the part before the tables, whose rows have the messages as
/// values and their ordinals as keys.</param>
/// <param name="Count">The number of messages.</param>
/// <param name="Bytes">Their total size.</param>
/// <param name="Sum">The sum of their checksums.</param>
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
