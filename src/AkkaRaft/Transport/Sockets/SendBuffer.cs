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
                _chunks.Enqueue(_last = new byte[ChunkBytes]);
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
        if (Length == 0) Clear();
        else if (_firstFrom == _chunks.Peek().Length)
        {
            _chunks.Dequeue();
            _firstFrom = 0;
        }
    }

    public void Clear()
    {
        _chunks.Clear();
        (_last, _firstFrom, _lastTo, Length) = ([], 0, 0, 0);
    }
}
