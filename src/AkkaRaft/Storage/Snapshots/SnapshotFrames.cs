using System.Buffers;
using System.Buffers.Binary;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Storage;

/// <summary>Finds the messages, each behind its length, in a snapshot that arrives in pieces.</summary>
internal sealed class SnapshotFrames(Action<ReadOnlySpan<byte>> onMessage)
{
    const int LengthBytes = SnapshotLayout.LengthBytes;

    readonly ArrayBufferWriter<byte> _begun = new();

    /// <summary>The bytes after the last whole message.</summary>
    public ReadOnlySpan<byte> Rest => _begun.WrittenSpan;

    public static void Write(ArrayBufferWriter<byte> target, ReadOnlySpan<byte> message)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target.GetSpan(LengthBytes), message.Length);
        target.Advance(LengthBytes);
        target.Write(message);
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
            _begun.Write(bytes[..taken]);
            bytes = bytes[taken..];
            if (EndOf(Rest) > Rest.Length) continue;
            onMessage(Rest[LengthBytes..]);
            _begun.ResetWrittenCount();
        }
    }

    static long EndOf(ReadOnlySpan<byte> start) =>
        start.Length < LengthBytes ? LengthBytes : LengthBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(start);
}
