namespace AkkaRaft.Transport;

/// <summary>What a connection has not taken yet, in order.</summary>
internal sealed class WaitingBytes
{
    /// <summary>Below the size at which .NET keeps an array for long.</summary>
    const int ChunkBytes = 64 * 1024;

    readonly Queue<byte[]> _chunks = new();
    byte[] _last = [];
    int _firstFrom;
    int _lastTo;

    public long Length { get; private set; }

    /// <summary>What is to go next; empty if nothing waits. It stays as it is until <see cref="Gone"/>.</summary>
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

    /// <summary>The first bytes of <see cref="Next"/> are gone.</summary>
    public void Gone(int count)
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
