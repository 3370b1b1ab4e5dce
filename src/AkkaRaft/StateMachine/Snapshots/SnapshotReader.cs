using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Reads a snapshot sequentially for a restore, and verifies its checksum at the end. <paramref name="readFrom"/>
/// returns some pieces from an offset on, valid until its next call, or none at the end.
/// </summary>
internal sealed class SnapshotReader(
    StoredSnapshot snapshot, Func<long, Task<IReadOnlyList<ReadOnlyMemory<byte>>>> readFrom)
{
    readonly SnapshotChecksum _checksum = new();

    IReadOnlyList<ReadOnlyMemory<byte>> _pieces = [];
    int _next;
    ReadOnlyMemory<byte> _piece;
    long _length;
    bool _ended;

    /// <summary>The format of the snapshot's last entry, once the sections have been read.</summary>
    public int Format { get; set; }

    /// <summary>The snapshot's table file, if it can be used in place. Known once the header was read.</summary>
    public Func<TableVersion?> OnDisk { get; init; } = () => null;

    /// <summary>A reader of pieces that are at hand, such as those of a file.</summary>
    public static SnapshotReader Of(StoredSnapshot snapshot, IEnumerator<ReadOnlyMemory<byte>> pieces,
        TableVersion? tables = null) =>
        new(snapshot, _ => Task.FromResult<IReadOnlyList<ReadOnlyMemory<byte>>>(
            pieces.MoveNext() ? [pieces.Current] : [])) { OnDisk = () => tables };

    public async Task RequireEnd()
    {
        if (await Fill()) throw new SerializationException($"{_piece.Length} bytes follow its end");
    }

    /// <summary>Reads to the end, which verifies the checksum.</summary>
    public async Task SkipRest()
    {
        while (await Fill()) _piece = default;
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadRest(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (await Fill())
        {
            cancellation.ThrowIfCancellationRequested();
            var piece = _piece;
            _piece = default;
            yield return piece;
        }
    }

    public async ValueTask<byte[]> Read(long length, string what)
    {
        if (length < 0 || length > snapshot.Length)
            throw new SerializationException($"{what} claims {length} bytes of {snapshot.Length}");
        var bytes = new byte[length];
        var filled = 0;
        while (filled < length)
        {
            if (!await Fill()) throw new SerializationException($"it ends in {what}");
            var taken = (int)Math.Min(_piece.Length, length - filled);
            _piece[..taken].CopyTo(bytes.AsMemory(filled));
            _piece = _piece[taken..];
            filled += taken;
        }

        return bytes;
    }

    /// <summary>Reads a framed message that is entirely in the current piece; else it reads nothing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public byte[]? TryReadMessage(int maxBytes)
    {
        var piece = _piece.Span;
        if (!BinaryPrimitives.TryReadUInt32LittleEndian(piece, out var length)
            || length > Math.Min(maxBytes, piece.Length - SnapshotFrames.LengthBytes)) return null;
        _piece = _piece[(SnapshotFrames.LengthBytes + (int)length)..];
        return piece.Slice(SnapshotFrames.LengthBytes, (int)length).ToArray();
    }

    // Fetches the next piece if the current one is used up. False at the end.
    async ValueTask<bool> Fill()
    {
        if (!_piece.IsEmpty) return true;
        if (_ended) return false;
        if (_next == _pieces.Count) (_pieces, _next) = (await readFrom(_length), 0);
        if (_next < _pieces.Count)
        {
            _piece = _pieces[_next++];
            _checksum.Append(_piece.Span);
            _length += _piece.Length;
            return true;
        }

        _ended = true;
        if (_length != snapshot.Length || _checksum.Value != snapshot.Checksum)
            throw new SerializationException($"its {_length} bytes have the checksum {_checksum.Value:x16}; "
                + $"{snapshot.Length} bytes with {snapshot.Checksum:x16} were written");
        return false;
    }
}
