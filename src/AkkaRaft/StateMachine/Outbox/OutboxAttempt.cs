using Akka.Actor;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Runs outbox handlers for the leader. The simulation has its own sender, on virtual time.</summary>
internal interface IOutboxSender
{
    bool Handles(Type outbox);

    /// <summary>Whether the handler only asks an actor.</summary>
    bool GoesToActor(Type outbox) => false;

    /// <summary>Starts a delivery attempt. Returns at once, and never throws.</summary>
    void Send(OutboxAttempt attempt);
}

/// <summary>One call of an outbox handler.</summary>
internal sealed class OutboxAttempt(
    IActorRef node, Type outbox, object message, OutboxContext context, CancellationToken cancellation)
{
    /// <summary>The type with which the outbox is declared.</summary>
    public Type Outbox => outbox;

    public IActorRef Node => node;

    /// <summary>The node's limit of concurrent calls for this outbox, not counting abandoned ones.</summary>
    public int MaxConcurrent { get; init; }

    public object Message => message;

    public OutboxContext Context => context;

    public CancellationToken Cancellation => cancellation;

    /// <summary>
    /// Serializes the handler's result. That runs converters and lazy sequences, which may block, so it belongs on the
    /// handler's thread and under the attempt's timeout.
    /// </summary>
    public required Func<object, DeliveryResult> Encode { get; init; }

    /// <summary>Reports the outcome to the node, from any thread.</summary>
    public void End(object? result, Exception? error) => node.Tell(
        error is null ? Succeeded(result) : new AttemptEnded(this, null, UserErrors.Capture(error)),
        ActorRefs.NoSender);

    AttemptEnded Succeeded(object? result)
    {
        try
        {
            return new AttemptEnded(this, result is null ? null : Encode(result), null);
        }
        catch (Exception cause) when (cause is PayloadUnwritableException or PayloadUnreadableException
            or InvalidOperationException)
        {
            // The receiver has acted, and a retry would only repeat that and this mistake.
            return new AttemptEnded(this, null, UserErrors.Capture(cause), MayRetry: false);
        }
    }
}

/// <summary>The command that an outbox handler has returned, as it is written and as it reads back.</summary>
internal sealed record DeliveryResult(Payload Written, DecodedPayload Read);

internal sealed record AttemptEnded(
    OutboxAttempt Attempt, DeliveryResult? Result, Exception? Error, bool MayRetry = true)
    : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;
