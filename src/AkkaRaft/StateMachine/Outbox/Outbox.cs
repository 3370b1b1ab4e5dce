using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// Messages that a state machine sends to other systems. The leader delivers each at least once, through an
/// <see cref="IOutboxHandler{T}"/> (docs/outbox.md).
/// </summary>
/// <typeparam name="T">The type of the messages, or their base type.</typeparam>
public sealed class Outbox<T> where T : notnull
{
    readonly ActionScope _scope;

    internal Outbox(ActionScope scope) => _scope = scope;

    /// <summary>Queues a message unless the running command fails; serialized at once, to at most 64 KiB.</summary>
    /// <param name="message">The message.</param>
    /// <param name="key">Messages with the same key are delivered one after another, in order. Others run
    /// concurrently.</param>
    /// <returns>Its idempotency key.</returns>
    /// <exception cref="InvalidOperationException">No command handler or migration step is running.</exception>
    public string Send(T message, string? key = null) => _scope.Send(message, key);
}

/// <summary>Delivers outbox messages. It runs on the leader, on the thread pool, and may do any I/O.</summary>
/// <typeparam name="T">The type with which the outbox is declared.</typeparam>
public interface IOutboxHandler<in T>
{
    /// <summary>
    /// Makes one attempt; throw to have it retried. A message can arrive again, even concurrently on two nodes, so the
    /// receiver must deduplicate by <see cref="OutboxContext.IdempotencyKey"/>.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="context">Its idempotency key and attempt.</param>
    /// <param name="cancellationToken">Canceled at the timeout, and when the node stops being the leader.</param>
    /// <returns>A command that the state machine applies exactly once, or null.</returns>
    Task<object?> Deliver(T message, OutboxContext context, CancellationToken cancellationToken);
}

/// <summary>Describes one delivery attempt.</summary>
/// <param name="IdempotencyKey">Unique to the message, and the same in every attempt, on every node, and after a
/// restore.</param>
/// <param name="Attempt">Starts at 1. A new leader restarts the count after the attempts that the log shows as lost in
/// a crash. So 1 does not prove that the message is new to the receiver.</param>
public readonly record struct OutboxContext(string IdempotencyKey, int Attempt);
