using System.Buffers.Binary;
using System.IO.Hashing;
using AkkaRaft.StateMachine;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Storage;

/// <summary>
/// The checksum of a snapshot: the xxHash 64 of its bytes. With tables it is the sum of the XXH3 of its messages
/// instead, so that a node with tables on disk can keep it up to date without reading the rows that did not change.
/// </summary>
internal sealed class SnapshotChecksum
{
    /// <summary>The header of tables has three numbers.</summary>
    const int LongestHeader = 32;

    readonly byte[] _start = new byte[SnapshotLayout.LengthBytes + LongestHeader];
    readonly XxHash64 _whole = new();
    readonly XxHash3 _message = new();
    bool? _hasTables;
    int _seen;
    ulong _sum;

    // Of the message that is being read. Nothing is buffered: a corrupt length may claim gigabytes.
    int _lengthBytes;
    long _missing;

    public ulong Value => _hasTables != true ? _whole.GetCurrentHashAsUInt64()
        : _sum + (_lengthBytes == 0 ? 0 : ~_message.GetCurrentHashAsUInt64());

    public static ulong Of(ReadOnlySpan<byte> snapshot)
    {
        var checksum = new SnapshotChecksum();
        checksum.Append(snapshot);
        return checksum.Value;
    }

    public static ulong OfMessage(ReadOnlySpan<byte> message) => XxHash3.HashToUInt64(message);

    /// <summary>Whether a snapshot that begins so has tables; null if these bytes are too few to tell.</summary>
    public static bool? HasTables(ReadOnlySpan<byte> start)
    {
        if (start.Length < SnapshotLayout.LengthBytes) return null;
        var length = BinaryPrimitives.ReadUInt32LittleEndian(start);
        if (length > LongestHeader) return false;
        if (start.Length < SnapshotLayout.LengthBytes + length) return null;
        try
        {
            return Proto.SnapshotHeader.Parser.ParseFrom(start.Slice(SnapshotLayout.LengthBytes, (int)length)).Form
                == Proto.SnapshotForm.Tables;
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_hasTables is null)
        {
            var part = bytes[..Math.Min(bytes.Length, _start.Length - _seen)];
            part.CopyTo(_start.AsSpan(_seen));
            _hasTables = HasTables(_start.AsSpan(0, _seen += part.Length));
        }

        if (_hasTables != true) _whole.Append(bytes);
        if (_hasTables != false) AddMessages(bytes);
    }

    void AddMessages(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            for (; _lengthBytes < SnapshotLayout.LengthBytes && !bytes.IsEmpty; bytes = bytes[1..])
                _missing |= (long)bytes[0] << (8 * _lengthBytes++);
            if (_lengthBytes < SnapshotLayout.LengthBytes) return;
            var part = bytes[..(int)Math.Min(bytes.Length, _missing)];
            _message.Append(part);
            bytes = bytes[part.Length..];
            if ((_missing -= part.Length) > 0) return;
            (_sum, _lengthBytes) = (_sum + _message.GetCurrentHashAsUInt64(), 0);
            _message.Reset();
        }
    }
}
