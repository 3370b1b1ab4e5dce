using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>Answers too large for one message. The client gets a reference, and pulls them in pieces.</summary>
/// <remarks>The ids are consecutive, so each answer is bound to the client that asked for it.</remarks>
/// <param name="maxBytes">The limit for all answers together. A single one always fits.</param>
/// <param name="first">A random first id, so that an id from before a restart matches no answer.</param>
/// <param name="now">The monotonic time.</param>
internal sealed class LentAnswers(long maxBytes, long first, Func<TimeSpan> now)
{
    readonly Dictionary<long, (Payload Answer, IActorRef Client, TimeSpan LastReadAt)> _lent = [];
    long _last = first;
    long _bytes;

    /// <returns>A reference for the client; null if the limit is reached.</returns>
    public Payload? Lend(Payload answer, IActorRef client)
    {
        if (_lent.Count > 0 && _bytes + answer.Size > maxBytes) return null;
        _lent.Add(++_last, (answer, client, now()));
        _bytes += answer.Size;
        return PayloadReference.To(answer, _last);
    }

    public Piece Read(PieceRequest request, IActorRef client)
    {
        if (!_lent.TryGetValue(request.Id, out var lent) || !lent.Client.Equals(client))
            return request.AnswerFrom(null);
        if (request.Length == 0) Release(request.Id);
        else _lent[request.Id] = lent with { LastReadAt = now() };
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
