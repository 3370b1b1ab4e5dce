using System.Buffers;
using Google.Protobuf;
using K4os.Compression.LZ4;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads an <see cref="EntryRun"/>, whose records have the same bytes everywhere.</summary>
internal static class RunFormat
{
    /// <summary>A shorter run fits into one block of the write-ahead log anyway.</summary>
    const int MinCompressedBytes = 4096;

    /// <summary>No block expands by more, so a corrupt length cannot take much memory.</summary>
    const int MaxLz4Ratio = 255;

    public static void Write(EntryRun run, Proto.Entry written)
    {
        written.Run = new Proto.EntryRun { Crc32 = run.Checksum };
        written.Run.Kinds.AddRange(run.Kinds.Select(Write));
        var stored = run.Stored ??= Compress(run.Records);
        if (stored.IsCompressed) written.Run.ExpandedBytes = (uint)run.Records.Length;
        written.Records = UnsafeByteOperations.UnsafeWrap(stored.Bytes);
    }

    public static Proto.CommandKind Write(CommandKind kind) =>
        new() { Serializer = kind.SerializerId, Manifest = WireChecks.Manifest(kind.Manifest) };

    public static CommandKind Read(Proto.CommandKind kind) => new(kind.Serializer, WireChecks.Manifest(kind.Manifest));

    /// <summary>Validates all records, so that no later access fails. The run keeps their memory.</summary>
    public static EntryRun Read(Proto.EntryRun head, ReadOnlyMemory<byte> records, EntryId first, DateTimeOffset time,
        LogMoment moment)
    {
        if (!moment.Rules.HasRuns) throw WireChecks.Bad($"its entry {first} is a run in format {moment.Format}");
        var stored = new StoredRecords(records, IsCompressed: head.ExpandedBytes != 0);
        if (stored.IsCompressed) records = Expand(records.Span, head.ExpandedBytes, first);
        var run = new EntryRun(first, time, moment, [.. head.Kinds.Select(Read)], records, head.Crc32)
            { Stored = stored };
        if (run.Count < 2) throw WireChecks.Bad($"its run at entry {first} has fewer than two commands");
        if (!run.IsIntact)
            throw WireChecks.Bad($"its run at entry {first} does not have the checksum that was written with it");
        for (var index = run.Index; index <= run.LastIndex; index = index.Next)
        {
            if (run.RecordAt(index).Stamp is { } stamp) SessionFormat.CheckStamp(stamp);
        }

        return run;
    }

    // The rows of an application repeat the names of their types and members, and Akka.Remote copies each byte of a
    // message eight times. The encoder gives up when its target is full.
    static StoredRecords Compress(ReadOnlyMemory<byte> records)
    {
        if (records.Length < MinCompressedBytes) return new StoredRecords(records, IsCompressed: false);
        var buffer = ArrayPool<byte>.Shared.Rent(records.Length / 2);
        var length = LZ4Codec.Encode(records.Span, buffer.AsSpan(0, records.Length / 2));
        var stored = length > 0
            ? new StoredRecords(buffer[..length], IsCompressed: true)
            : new StoredRecords(records, IsCompressed: false);
        ArrayPool<byte>.Shared.Return(buffer);
        return stored;
    }

    static byte[] Expand(ReadOnlySpan<byte> block, uint length, EntryId first)
    {
        if (length > Math.Min(Array.MaxLength, (long)MaxLz4Ratio * block.Length)) throw Malformed();
        var records = GC.AllocateUninitializedArray<byte>((int)length);
        return LZ4Codec.Decode(block, records) == length ? records : throw Malformed();

        Exception Malformed() => WireChecks.Bad($"its compressed run at entry {first} is malformed");
    }
}
