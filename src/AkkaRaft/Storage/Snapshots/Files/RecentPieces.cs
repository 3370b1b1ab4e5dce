namespace AkkaRaft.Storage;

/// <summary>
/// Caches the latest pieces of an incoming snapshot, so that a reader that keeps up need not read them from disk.
/// </summary>
internal sealed class RecentPieces(int maxBytes)
{
    readonly Queue<(long Offset, ReadOnlyMemory<byte> Bytes)> _pieces = new();

    int _bytes;

    public void Add(long offset, ReadOnlyMemory<byte> bytes)
    {
        if (maxBytes == 0) return;
        _pieces.Enqueue((offset, bytes));
        _bytes += bytes.Length;
        while (_bytes > maxBytes) Drop();
    }

    /// <summary>Removes and returns all pieces from the offset on; empty if that offset is no longer cached.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> From(long offset)
    {
        while (_pieces.TryPeek(out var old) && old.Offset + old.Bytes.Length <= offset) Drop();
        if (!_pieces.TryPeek(out var first) || first.Offset > offset) return [];
        var found = new List<ReadOnlyMemory<byte>>(_pieces.Count) { first.Bytes[(int)(offset - first.Offset)..] };
        found.AddRange(_pieces.Skip(1).Select(piece => piece.Bytes));
        _pieces.Clear();
        _bytes = 0;
        return found;
    }

    void Drop() => _bytes -= _pieces.Dequeue().Bytes.Length;
}
