using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>
/// Writes and reads the requests or replies of a batch as one block of <see cref="CallRecord"/>, with one checksum, and
/// with each type named once. Release 0.6 reads only a Protobuf message for each call.
/// </summary>
internal static class PackedCalls
{
    /// <summary>The version of a packed batch, which makes release 0.6 refuse it.</summary>
    public const uint Version = Formats.SafeDefaults;

    // Both kinds of batches have these two fields.
    const int DescriptionField = Proto.ClientRequestBatch.PackedFieldNumber;
    const int RecordsField = Proto.ClientRequestBatch.RecordsFieldNumber;

    /// <summary>The bytes of both fields without kinds and records, rounded up.</summary>
    const int Overhead = 32;

    /// <summary>Serializes the batch's other fields, followed by its calls.</summary>
    public static byte[] Write<TCall, TForm>(IMessage head, IReadOnlyList<TCall> calls, TForm form)
        where TForm : struct, ICallForm<TCall>
    {
        var maxSize = head.CalculateSize() + Overhead;
        for (var i = 0; i < calls.Count; i++) maxSize = checked(maxSize + form.MaxSizeOf(calls[i]));
        var scratch = ArrayPool<byte>.Shared.Rent(maxSize);
        var writer = new BackwardWriter(scratch);
        List<CommandKind> kinds = [];
        for (var i = calls.Count - 1; i >= 0; i--) Write(ref writer, calls[i], form, kinds);

        var description = new Proto.PackedCalls
            { Count = (uint)calls.Count, Crc32 = Crc32.HashToUInt32(scratch.AsSpan(writer.Start)) };
        description.Kinds.AddRange(kinds.Select(RunFormat.Write));
        writer.Frame(WireFormat.MakeTag(RecordsField, WireFormat.WireType.LengthDelimited), scratch.Length);
        var end = writer.Start;
        writer.Message(description);
        writer.Frame(WireFormat.MakeTag(DescriptionField, WireFormat.WireType.LengthDelimited), end);
        writer.Message(head);
        return new PooledBytes(scratch, writer.Start).Take();
    }

    /// <summary>Takes the records out of a batch, so that the parser of its other fields does not copy them.</summary>
    public static MessageParts Split(ReadOnlyMemory<byte> batch) => MessageParts.Of(batch, RecordsField);

    /// <summary>The payloads keep the memory of the records.</summary>
    public static TCall[] Read<TCall, TForm>(Proto.PackedCalls? description, ReadOnlyMemory<byte> records, TForm form)
        where TForm : struct, ICallForm<TCall>
    {
        if (Crc32.HashToUInt32(records.Span) != WireChecks.Present(description, "description of its records").Crc32)
            throw WireChecks.Bad("its records do not have the checksum that was written with them");
        if (description.Count > records.Length / CallRecord.FrameBytes) throw Truncated();
        CommandKind[] kinds = [.. description.Kinds.Select(RunFormat.Read)];
        var calls = new TCall[description.Count];
        for (var i = 0; i < calls.Length; i++)
        {
            var frame = records.Span;
            if (frame.Length < CallRecord.FrameBytes) throw Truncated();
            var kind = frame[0];
            var length = BinaryPrimitives.ReadUInt32LittleEndian(frame[1..]);
            if (length > frame.Length - CallRecord.FrameBytes) throw Truncated();
            var content = records.Slice(CallRecord.FrameBytes, (int)length);
            records = records[(CallRecord.FrameBytes + (int)length)..];
            calls[i] = kind == CallRecord.Message ? form.ReadMessage(content) : form.Unpack(Read(kind, content, kinds));
        }

        return records.IsEmpty ? calls : throw WireChecks.Bad($"it has more than its {calls.Length} records");
    }

    static void Write<TCall, TForm>(ref BackwardWriter writer, TCall call, TForm form, List<CommandKind> kinds)
        where TForm : struct, ICallForm<TCall>
    {
        var end = writer.Start;
        var kind = form.TryPack(call, out var record) ? NumberOf(record.Value, kinds) : CallRecord.Message;
        if (kind == CallRecord.Message)
        {
            form.WriteMessage(ref writer, call);
        }
        else
        {
            var value = record.Value is null ? [] : record.Value.Bytes.Span;
            var content = writer.Take(CallRecord.NumberBytes + value.Length);
            BinaryPrimitives.WriteInt64LittleEndian(content, record.RequestId);
            BinaryPrimitives.WriteInt64LittleEndian(content[sizeof(long)..], record.Number);
            BinaryPrimitives.WriteUInt32LittleEndian(content[(2 * sizeof(long))..], record.Milliseconds);
            value.CopyTo(content[CallRecord.NumberBytes..]);
        }

        var length = end - writer.Start;
        var frame = writer.Take(CallRecord.FrameBytes);
        frame[0] = kind;
        BinaryPrimitives.WriteInt32LittleEndian(frame[1..], length);
    }

    /// <summary>Finds the value's kind in the table, or adds it. If the table is full, the call is a message.</summary>
    static byte NumberOf(Payload? value, List<CommandKind> kinds)
    {
        if (value is null) return CallRecord.NoValue;
        // A value that is known to be corrupt must keep the checksum that says so.
        if (!value.IsIntact) return CallRecord.Message;
        for (var number = kinds.Count - 1; number >= 0; number--)
        {
            if (kinds[number] == value.Kind) return (byte)number;
        }

        if (kinds.Count == CallRecord.NoValue) return CallRecord.Message;
        kinds.Add(value.Kind);
        return (byte)(kinds.Count - 1);
    }

    static CallRecord Read(byte kind, ReadOnlyMemory<byte> content, CommandKind[] kinds)
    {
        var numbers = content.Span;
        if (numbers.Length < CallRecord.NumberBytes) throw Truncated();
        if (kind != CallRecord.NoValue && kind >= kinds.Length) throw WireChecks.Bad($"it has no kind {kind} of value");
        return new CallRecord(
            BinaryPrimitives.ReadInt64LittleEndian(numbers),
            BinaryPrimitives.ReadInt64LittleEndian(numbers[sizeof(long)..]),
            BinaryPrimitives.ReadUInt32LittleEndian(numbers[(2 * sizeof(long))..]),
            kind == CallRecord.NoValue
                ? null
                : new Payload(kinds[kind].SerializerId, kinds[kind].Manifest, content[CallRecord.NumberBytes..]));
    }

    static Exception Truncated() => WireChecks.Bad("its bytes end inside a record");
}
