using System.Buffers;

namespace AkkaRaft.Transport;

/// <summary>A queue of the bytes that a socket has not accepted yet.</summary>
internal sealed class SendBuffer
{
    /// <summary>The size of each array: below the threshold of the large object heap.</summary>
    const int ChunkBytes = 64 * 1024;

    readonly Queue<byte[]> _chunks = new();
    byte[] _last = [];
    int _firstFrom;
    int _lastTo;

    public long Length { get; private set; }

    /// <summary>The next bytes to send, or empty. They stay valid until <see cref="Consume"/>.</summary>
    public ReadOnlyMemory<byte> Next => _chunks.TryPeek(out var first)
        ? first.AsMemory(_firstFrom..(first == _last ? _lastTo : first.Length))
        : default;

    public void Add(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        while (bytes.Length > 0)
        {
            if (_lastTo == _last.Length)
            {
                _chunks.Enqueue(_last = ArrayPool<byte>.Shared.Rent(ChunkBytes));
                _lastTo = 0;
            }

            var part = bytes[..Math.Min(bytes.Length, _last.Length - _lastTo)];
            part.CopyTo(_last.AsSpan(_lastTo));
            _lastTo += part.Length;
            bytes = bytes[part.Length..];
        }
    }

    /// <summary>Removes the first bytes of <see cref="Next"/>.</summary>
    public void Consume(int count)
    {
        Length -= count;
        _firstFrom += count;
        if (Length > 0 && _firstFrom < _chunks.Peek().Length) return;
        if (_chunks.TryDequeue(out var sent)) ArrayPool<byte>.Shared.Return(sent);
        _firstFrom = 0;
        if (Length == 0) Clear();
    }

    /// <summary>The arrays do not return to the pool: a send in flight may still read the first one.</summary>
    public void Clear()
    {
        _chunks.Clear();
        (_last, _firstFrom, _lastTo, Length) = ([], 0, 0, 0);
    }
}
