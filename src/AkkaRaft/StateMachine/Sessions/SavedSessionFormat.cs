using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Encodes a client session for a snapshot. Equal sessions have equal bytes.</summary>
internal static class SavedSessionFormat
{
    public static Proto.SavedSession Write(Session session) => new()
    {
        Id = session.Id.Value,
        Limits = SessionFormat.Write(session.Limits),
        LastActiveMs = session.LastActive.ToUnixTimeMilliseconds(),
        LowestUnanswered = session.LowestUnanswered,
        Results = { session.Results.OrderBy(pair => pair.Key).Select(pair => Write(pair.Key, pair.Value)) },
    };

    static Proto.SavedResult Write(long sequence, SessionResult result)
    {
        var written = new Proto.SavedResult
            { Sequence = sequence, Index = result.Index.Value, Forgotten = result.IsForgotten };
        if (result.Value is { } value) written.Value = EntryFormat.Write(value);
        if (result.Error is { } error) written.Error = error;
        if (result.Failure is { } failure) written.Failure = NoteFormat.Write(failure);
        return written;
    }

    public static Session Read(ReadOnlySpan<byte> message)
    {
        var saved = Parser<Proto.SavedSession>.Read(message);
        var session = new Session(SessionFormat.Session(saved.Id), SessionFormat.Read(saved.Limits))
        {
            LastActive = EntryFormat.Time(saved.LastActiveMs),
            LowestUnanswered = WireChecks.Sequence(saved.LowestUnanswered, "lowest unanswered"),
        };
        foreach (var result in saved.Results)
        {
            if (WireChecks.Sequence(result.Sequence) < session.LowestUnanswered
                || session.Results.Find(result.Sequence) is not null)
                throw WireChecks.Bad($"session {session.Id} has a result of sequence {result.Sequence} twice, or of "
                    + "one that is answered");
            session.Add(result.Sequence, new SessionResult(
                WireChecks.Index(result.Index, "result's index"), result.Value is null ? null
                    : EntryFormat.Read(result.Value, "result"), result.HasError ? result.Error : null)
            {
                IsForgotten = result.Forgotten,
                Failure = result.Failure is { } failure ? NoteFormat.Read(failure) : null,
            });
        }

        return session;
    }
}
