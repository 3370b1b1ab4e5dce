using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Storage;

/// <summary>
/// A snapshot's framing: each message is preceded by its length. An instance reassembles the messages from pieces.
/// </summary>
internal sealed class SnapshotFrames(Action<ReadOnlySpan<byte>> onMessage)
{
    public const int LengthBytes = sizeof(int);

    /// <summary>The header of a snapshot with tables has only three numbers.</summary>
    public const int MaxTablesHeaderBytes = 32;

    readonly ArrayBufferWriter<byte> _partial = new();

    /// <summary>The bytes after the last complete message.</summary>
    public ReadOnlySpan<byte> Rest => _partial.WrittenSpan;

    public static void Write(ArrayBufferWriter<byte> target, ReadOnlySpan<byte> message)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target.GetSpan(LengthBytes), message.Length);
        target.Advance(LengthBytes);
        target.Write(message);
    }

    /// <summary>Whether the snapshot that starts with these bytes has tables; null if they are too few.</summary>
    public static bool? HasTables(ReadOnlySpan<byte> start)
    {
        var end = EndOf(start);
        if (end > LengthBytes + MaxTablesHeaderBytes) return false;
        if (end > start.Length) return null;
        try
        {
            var header = Proto.SnapshotHeader.Parser.ParseFrom(start[LengthBytes..(int)end]);
            return header.Form == Proto.SnapshotForm.Tables;
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (Rest.IsEmpty && EndOf(bytes) is var end && end <= bytes.Length)
            {
                onMessage(bytes[LengthBytes..(int)end]);
                bytes = bytes[(int)end..];
                continue;
            }

            var taken = (int)Math.Min(bytes.Length, EndOf(Rest) - Rest.Length);
            _partial.Write(bytes[..taken]);
            bytes = bytes[taken..];
            if (EndOf(Rest) > Rest.Length) continue;
            onMessage(Rest[LengthBytes..]);
            _partial.ResetWrittenCount();
        }
    }

    static long EndOf(ReadOnlySpan<byte> start) =>
        start.Length < LengthBytes ? LengthBytes : LengthBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(start);
}
