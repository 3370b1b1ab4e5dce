namespace AkkaRaft.Node;

/// <summary>Answers too large for one message. The client gets a reference, and pulls them in pieces.</summary>
/// <param name="maxBytes">The limit for all answers together. A single one always fits.</param>
/// <param name="first">A random first id, so that an id from before a restart matches no answer.</param>
/// <param name="now">The monotonic time.</param>
internal sealed class LentAnswers(long maxBytes, long first, Func<TimeSpan> now)
{
    readonly Dictionary<long, (Payload Answer, TimeSpan LastReadAt)> _lent = [];
    long _last = first;
    long _bytes;

    /// <returns>A reference for the client; null if the limit is reached.</returns>
    public Payload? Lend(Payload answer)
    {
        if (_lent.Count > 0 && _bytes + answer.Size > maxBytes) return null;
        _lent.Add(++_last, (answer, now()));
        _bytes += answer.Size;
        return PayloadReference.To(answer, _last);
    }

    public Piece Read(PieceRequest request)
    {
        if (request.Length == 0) Release(request.Id);
        if (!_lent.TryGetValue(request.Id, out var lent)) return request.AnswerFrom(null);
        _lent[request.Id] = (lent.Answer, now());
        return request.AnswerFrom(lent.Answer);
    }

    public void Expire()
    {
        foreach (var (number, lent) in _lent)
        {
            if (now() - lent.LastReadAt > ClientConnections.SilenceTimeout) Release(number);
        }
    }

    void Release(long number)
    {
        if (_lent.Remove(number, out var lent)) _bytes -= lent.Answer.Size;
    }
}
