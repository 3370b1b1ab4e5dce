using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Archive;

/// <summary>
/// The layout of a segment: 17 bytes of magic, 4 of length, an <c>ArchiveSegment</c> message, and 8 bytes of its XXH3,
/// little-endian.
/// </summary>
internal static class SegmentFile
{
    /// <summary>The size at which a segment ends, unless its only entry is larger.</summary>
    public const int TargetBytes = 8 * 1024 * 1024;

    /// <summary>More than the largest entry. It keeps a corrupt length from exhausting the memory.</summary>
    const int MaxBytes = 256 * 1024 * 1024;

    static ReadOnlySpan<byte> Magic => "AkkaRaft segment\n"u8;

    public static async Task Write(IBackupStore store, SegmentName name, IReadOnlyList<LogEntry> entries,
        CancellationToken cancellation)
    {
        var head = new Proto.ArchiveSegment
            { Version = Math.Max(Formats.Archive, EntryFormat.VersionOf(entries)), Name = $"{name}" };
        using var message = ElementsWriter.WritePooled(head, Proto.ArchiveSegment.EntriesFieldNumber,
            new EntryId(entries[0].Index.Previous, entries[0].Term), entries);
        byte[] prefix = [.. Magic, 0, 0, 0, 0];
        var checksum = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteInt32LittleEndian(prefix.AsSpan(Magic.Length), message.Bytes.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(checksum, XxHash3.HashToUInt64(message.Bytes.Span));
        await store.Write(head.Name, async file =>
        {
            foreach (var part in (ReadOnlyMemory<byte>[])[prefix, message.Bytes, checksum])
                await file.WriteAsync(part, cancellation).NoContext();
        }, cancellation).NoContext();
    }

    /// <exception cref="UnusableFileException">It is missing, unreadable, corrupt, or of a newer format.</exception>
    /// <exception cref="IOException">The store has failed.</exception>
    public static async Task<LogEntry[]> Read(IBackupStore store, SegmentName name, CancellationToken cancellation)
    {
        try
        {
            var file = await StoredFile.Open(store, $"{name}", cancellation).NoContext();
            await using var closing = file.NoContext();
            var prefix = new byte[Magic.Length + sizeof(int)];
            await file.ReadExactlyAsync(prefix, cancellation).NoContext();
            var length = BinaryPrimitives.ReadInt32LittleEndian(prefix.AsSpan(Magic.Length));
            if (!prefix.AsSpan().StartsWith(Magic) || length is < 1 or > MaxBytes)
                throw new InvalidDataException("it does not begin like a segment");
            var bytes = GC.AllocateUninitializedArray<byte>(length + sizeof(ulong));
            await file.ReadExactlyAsync(bytes, cancellation).NoContext();
            var message = bytes.AsMemory(0, length);
            return XxHash3.HashToUInt64(message.Span) == BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(length))
                ? Parse(message, name)
                : throw new InvalidDataException("it is corrupt: its checksum does not match");
        }
        catch (Exception cause) when (cause is FileNotFoundException or EndOfStreamException or InvalidDataException
            or SerializationException or InvalidProtocolBufferException)
        {
            throw new UnusableFileException($"{name}", $"The segment {name} cannot be used: " + cause switch
            {
                FileNotFoundException => "it has been deleted.",
                EndOfStreamException => "it is truncated.",
                _ => $"{cause.Message.TrimEnd('.')}.",
            });
        }
    }

    public static bool AreEqual(LogEntry one, LogEntry other) =>
        ElementsWriter.Write(one).Span.SequenceEqual(ElementsWriter.Write(other).Span);

    static LogEntry[] Parse(ReadOnlyMemory<byte> message, SegmentName name)
    {
        var (written, entries) = ("", new List<ReadOnlyMemory<byte>>());
        for (var fields = new MessageFields(message); fields.MoveNext();)
        {
            if (fields.Number == Proto.ArchiveSegment.VersionFieldNumber) WireChecks.Version((uint)fields.Int64());
            if (fields.Number == Proto.ArchiveSegment.NameFieldNumber)
                written = Encoding.UTF8.GetString(fields.Bytes().Span);
            if (fields.Number == Proto.ArchiveSegment.EntriesFieldNumber) entries.Add(fields.Bytes());
        }

        if (written != $"{name}") throw new InvalidDataException($"it was written as {written}");
        var read = EntryFormat.Read(new EntryId(new LogIndex(name.First - 1), Term.Zero), entries);
        return read.Count == name.Last - name.First + 1
            ? [.. read]
            : throw new InvalidDataException($"it has {read.Count} entries");
    }
}

/// <summary>A file of the archive is missing, unreadable or corrupt. The message is a whole sentence.</summary>
internal sealed class UnusableFileException(string name, string message) : Exception(message)
{
    public string Name => name;
}
