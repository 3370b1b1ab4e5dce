using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Persistence.Copying;

/// <summary>Stands in for a persistent actor during one request, to which a journal sends several answers.</summary>
internal sealed class JournalRequest(TaskCompletionSource<JournalRequest.Answer> done, int writes) : UntypedActor
{
    readonly List<IPersistentRepresentation> _events = [];

    protected override void OnReceive(object message)
    {
        if (message is ReplayedMessage replayed) _events.Add(replayed.Persistent);
        if (message is WriteMessageSuccess written) _events.Add(written.Persistent);
        _ = message switch
        {
            RecoverySuccess success => done.TrySetResult(new Answer(_events, success.HighestSequenceNr)),
            WriteMessageSuccess when _events.Count == writes => done.TrySetResult(new Answer(_events, 0)),
            DeleteMessagesSuccess => done.TrySetResult(new Answer(_events, 0)),
            ReplayMessagesFailure failure => done.TrySetException(failure.Cause),
            WriteMessageFailure failure => done.TrySetException(failure.Cause),
            WriteMessageRejected rejected => done.TrySetException(rejected.Cause),
            DeleteMessagesFailure failure => done.TrySetException(failure.Cause),
            _ => false,
        };
    }

    internal sealed record Answer(List<IPersistentRepresentation> Events, long Highest);
}
