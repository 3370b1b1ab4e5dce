using Akka.Actor;

namespace AkkaRaft.StateMachine;

/// <summary>Runs outbox handlers for the leader. The simulation has its own sender, on virtual time.</summary>
internal interface IOutboxSender
{
    bool Handles(Type outbox);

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

    /// <summary>Reports the outcome to the node, from any thread.</summary>
    public void End(object? result, Exception? error) =>
        node.Tell(new AttemptEnded(this, result, error), ActorRefs.NoSender);
}

internal sealed record AttemptEnded(OutboxAttempt Attempt, object? Result, Exception? Error)
    : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;
