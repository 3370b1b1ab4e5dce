namespace AkkaRaft.Node;

/// <summary>
/// A go-back-N window with which a node downloads a client's large request, or a peer's snapshot in a resync. It
/// accepts pieces only in order, and after a timeout requests them again from the first missing one.
/// </summary>
internal sealed class PiecePull(long length, int pieceBytes, int window, TimeSpan began)
{
    static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);

    long _requested;
    TimeSpan _requestedAt = began;

    public long Received { get; private set; }

    public bool IsComplete => Received == length;

    public TimeSpan LastProgress { get; private set; } = began;

    /// <summary>Counts a piece as received; false if it is not the next one.</summary>
    public bool Accept(long offset, int bytes, TimeSpan now)
    {
        if (offset != Received || IsComplete || bytes != LengthAt(offset)) return false;
        Received += bytes;
        LastProgress = _requestedAt = now;
        return true;
    }

    /// <summary>The pieces to request now. None begins at or after <paramref name="limit"/>.</summary>
    public List<(long Offset, int Length)> NextRequests(TimeSpan now, long limit = long.MaxValue)
    {
        if (now - _requestedAt >= RetryAfter) (_requested, _requestedAt) = (Received, now);
        List<(long, int)> pieces = [];
        var end = Math.Min(Math.Min(length, limit), Received + ((long)window * pieceBytes));
        for (_requested = Math.Max(_requested, Received); _requested < end; _requested += LengthAt(_requested))
            pieces.Add((_requested, LengthAt(_requested)));
        return pieces;
    }

    int LengthAt(long offset) => (int)Math.Min(pieceBytes, length - offset);
}
