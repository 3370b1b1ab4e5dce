using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Storage;

/// <summary>The replies to <see cref="WriteMessages" />: one for the request, then one for each event.</summary>
internal static class JournalReplies
{
    /// <summary><paramref name="rejections" /> has an element for each atomic write, or is null.</summary>
    public static void Tell(WriteMessages request, Exception? failure, IReadOnlyList<Exception?>? rejections,
        IActorRef journal)
    {
        var (actor, instance) = (request.PersistentActor, request.ActorInstanceId);
        actor.Tell(failure is null ? WriteMessagesSuccessful.Instance
            : new WriteMessagesFailed(failure, request.Messages.Count(message => message is AtomicWrite)), journal);
        var ordinal = 0;
        foreach (var message in request.Messages)
        {
            if (message is not AtomicWrite write)
            {
                actor.Tell(new LoopMessageSuccess(message.Payload, instance), message.Sender);
                continue;
            }

            var rejection = rejections?[ordinal++];
            foreach (var one in (IEnumerable<IPersistentRepresentation>)write.Payload)
                actor.Tell(failure is not null ? new WriteMessageFailure(one, failure, instance)
                    : rejection is not null ? new WriteMessageRejected(one, rejection, instance)
                    : new WriteMessageSuccess(one, instance), one.Sender);
        }
    }
}
