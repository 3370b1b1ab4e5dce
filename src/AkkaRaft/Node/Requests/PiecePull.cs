namespace AkkaRaft.Node;

/// <summary>
/// Decides which pieces of some remote bytes to ask for. It takes them only in order, and after a silence asks again
/// from the first one that is missing.
/// </summary>
internal sealed class PiecePull(long length, int pieceBytes, int window, TimeSpan began)
{
    static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(500);

    long _asked;
    TimeSpan _askedAt = began;

    public long Received { get; private set; }

    public bool IsComplete => Received == length;

    public TimeSpan LastProgress { get; private set; } = began;

    /// <returns>False for a piece that is not the next one.</returns>
    public bool Take(long offset, int bytes, TimeSpan now)
    {
        if (offset != Received || IsComplete || bytes != LengthAt(offset)) return false;
        Received += bytes;
        LastProgress = _askedAt = now;
        return true;
    }

    /// <param name="now">The time.</param>
    /// <param name="limit">No piece is asked for that begins at or after this offset.</param>
    public List<(long Offset, int Length)> ToAsk(TimeSpan now, long limit = long.MaxValue)
    {
        if (now - _askedAt >= AskAgainAfter) (_asked, _askedAt) = (Received, now);
        List<(long, int)> pieces = [];
        var end = Math.Min(Math.Min(length, limit), Received + ((long)window * pieceBytes));
        for (_asked = Math.Max(_asked, Received); _asked < end; _asked += LengthAt(_asked))
            pieces.Add((_asked, LengthAt(_asked)));
        return pieces;
    }

    int LengthAt(long offset) => (int)Math.Min(pieceBytes, length - offset);
}
