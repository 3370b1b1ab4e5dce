using System.Buffers.Binary;
using System.IO.Hashing;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>A buffer for one stored chunk (row) of a snapshot, serialized in place to save a 1 MiB copy.</summary>
internal sealed class SnapshotRow
{
    const int TagBytes = 1;

    readonly byte[] _event;
    readonly int _number;
    readonly int _start;

    public SnapshotRow(int number, int length)
    {
        _number = number;
        var head = new Proto.StoredRow { Version = WireChecks.FormatVersion, Number = number };
        _start = head.CalculateSize() + TagBytes + CodedOutputStream.ComputeLengthSize(length);
        // Every byte is written before it is read.
        _event = GC.AllocateUninitializedArray<byte>(_start + length + TagBytes + sizeof(uint));
        var output = new CodedOutputStream(_event);
        head.WriteTo(output);
        output.WriteTag(Proto.StoredRow.DataFieldNumber, WireFormat.WireType.LengthDelimited);
        output.WriteLength(length);
        Bytes = _event.AsMemory(_start, length);
    }

    public Memory<byte> Bytes { get; }

    /// <summary>Completes the row. The last row of a snapshot may be only partly filled.</summary>
    public StoredRow Finish(int filled)
    {
        if (filled < Bytes.Length) return StoredRow.Of(_number, Bytes[..filled]);
        var crc32 = Crc32.HashToUInt32(Bytes.Span);
        var end = _event.AsSpan(_start + filled);
        end[0] = (byte)WireFormat.MakeTag(Proto.StoredRow.Crc32FieldNumber, WireFormat.WireType.Fixed32);
        BinaryPrimitives.WriteUInt32LittleEndian(end[TagBytes..], crc32);
        return new StoredRow(_number, Bytes, crc32) { Written = _event };
    }
}
