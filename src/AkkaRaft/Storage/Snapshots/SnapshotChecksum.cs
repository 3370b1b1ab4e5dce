using System.IO.Hashing;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Storage;

/// <summary>
/// The checksum of a snapshot: the xxHash 64 of its bytes. With tables it is the sum of the XXH3 of its messages
/// instead, so that a node with tables on disk can keep it up to date without reading the rows that did not change.
/// </summary>
internal sealed class SnapshotChecksum
{
    readonly byte[] _start = new byte[SnapshotFrames.LengthBytes + SnapshotFrames.MaxTablesHeaderBytes];
    readonly XxHash64 _allBytes = new();
    readonly XxHash3 _message = new();
    bool? _hasTables;
    int _seen;
    ulong _sum;

    // The state of the current message. It is not buffered, because a corrupt length may claim gigabytes.
    int _lengthBytes;
    long _missing;
    bool _isSplit;

    public ulong Value => _hasTables != true ? _allBytes.GetCurrentHashAsUInt64()
        : _sum + (_lengthBytes == 0 ? 0 : ~_message.GetCurrentHashAsUInt64());

    public static ulong Of(ReadOnlySpan<byte> snapshot)
    {
        var checksum = new SnapshotChecksum();
        checksum.Append(snapshot);
        return checksum.Value;
    }

    public static ulong OfMessage(ReadOnlySpan<byte> message) => XxHash3.HashToUInt64(message);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_hasTables is null)
        {
            var part = bytes[..Math.Min(bytes.Length, _start.Length - _seen)];
            part.CopyTo(_start.AsSpan(_seen));
            _hasTables = SnapshotFrames.HasTables(_start.AsSpan(0, _seen += part.Length));
        }

        if (_hasTables != true) _allBytes.Append(bytes);
        if (_hasTables != false) AddMessages(bytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void AddMessages(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            for (; _lengthBytes < SnapshotFrames.LengthBytes && !bytes.IsEmpty; bytes = bytes[1..])
                _missing |= (long)bytes[0] << (8 * _lengthBytes++);
            if (_lengthBytes < SnapshotFrames.LengthBytes) return;
            var part = bytes[..(int)Math.Min(bytes.Length, _missing)];
            bytes = bytes[part.Length..];
            _missing -= part.Length;
            // Most messages are small and in one piece. Hashing those incrementally would take much longer.
            if (_missing == 0 && !_isSplit)
            {
                (_sum, _lengthBytes) = (_sum + OfMessage(part), 0);
                continue;
            }

            _message.Append(part);
            _isSplit = _missing > 0;
            if (_isSplit) return;
            (_sum, _lengthBytes) = (_sum + _message.GetCurrentHashAsUInt64(), 0);
            _message.Reset();
        }
    }
}
