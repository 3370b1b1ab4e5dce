namespace AkkaRaft.Consensus;

/// <summary>The unacknowledged appends to one peer, which a leader limits in number and bytes.</summary>
internal sealed class Inflights(int maxAppends, int maxBytes)
{
    readonly Queue<(LogIndex Last, int Bytes)> _appends = [];

    int _bytes;

    public int Count => _appends.Count;

    public int Bytes => _bytes;

    public bool IsFull => _appends.Count >= maxAppends || _bytes >= maxBytes;

    public void Add(LogIndex last, int bytes)
    {
        _appends.Enqueue((last, bytes));
        _bytes += bytes;
    }

    /// <summary>Acknowledgements are cumulative: the next one covers a lost one (B48).</summary>
    public void FreeUpTo(LogIndex acknowledged)
    {
        while (_appends.TryPeek(out var oldest) && oldest.Last <= acknowledged)
        {
            _bytes -= oldest.Bytes;
            _appends.Dequeue();
        }
    }

    /// <summary>Each <see cref="ProgressState"/> starts with an empty window (B47).</summary>
    public void Reset()
    {
        _appends.Clear();
        _bytes = 0;
    }
}
