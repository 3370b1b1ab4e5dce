using Akka.Hosting;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Hosting;

/// <summary>Delivers the outbox of a state machine to an actor (docs/outbox.md).</summary>
public static class RaftOutboxExtensions
{
    /// <summary>
    /// Delivers each message of an outbox to an actor or shard region of the <see cref="ActorRegistry"/>, at least
    /// once. The actor must reply to the sender: any reply acknowledges the message. After <c>Status.Failure</c>, an
    /// exception or no reply within the outbox's timeout, the message is sent again.
    /// </summary>
    /// <remarks>
    /// The actor may be registered before or after this call, but the host does not start without it. Every node of the
    /// group needs this call and the actor, because the leader delivers. For a shard region, a proxy is enough.
    /// </remarks>
    /// <typeparam name="TMessage">The type with which the outbox is declared.</typeparam>
    /// <typeparam name="TActorKey">The key under which the actor is registered.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="wrap">Creates what the actor gets in place of the message. Use it to pass on
    /// <see cref="OutboxContext.IdempotencyKey"/>, by which the actor can recognize a duplicate, or to put the message
    /// into a <c>ShardingEnvelope</c>.</param>
    /// <param name="reply">Turns the message and the actor's reply into a command, which is applied exactly once, or
    /// into null. A message may arrive twice, so the actor must answer a repeat as it did the first time. If this
    /// function throws, the message is sent again.</param>
    /// <exception cref="InvalidOperationException">That outbox is already delivered to an actor.</exception>
    public static AkkaConfigurationBuilder WithRaftOutbox<TMessage, TActorKey>(this AkkaConfigurationBuilder akka,
        Func<TMessage, OutboxContext, object>? wrap = null, Func<TMessage, object, object?>? reply = null)
        where TMessage : notnull
    {
        ArgumentNullException.ThrowIfNull(akka);
        new ActorOutbox(typeof(TMessage), typeof(TActorKey),
            (message, context) => wrap is null ? message : wrap((TMessage)message, context),
            (message, answer) => reply?.Invoke((TMessage)message, answer)).AddTo(akka);
        return akka;
    }
}
