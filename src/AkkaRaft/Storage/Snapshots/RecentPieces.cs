namespace AkkaRaft.Storage;

/// <summary>
/// The last pieces of a snapshot that comes, up to some bytes: a reader that keeps up needs no copy of them.
/// </summary>
internal sealed class RecentPieces(int most)
{
    readonly Queue<(long Offset, ReadOnlyMemory<byte> Bytes)> _pieces = new();

    int _bytes;

    public void Add(long offset, ReadOnlyMemory<byte> bytes)
    {
        if (most == 0) return;
        _pieces.Enqueue((offset, bytes));
        _bytes += bytes.Length;
        while (_bytes > most) Drop();
    }

    /// <summary>All from there on, which are then forgotten; none if the first is not here any more.</summary>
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
