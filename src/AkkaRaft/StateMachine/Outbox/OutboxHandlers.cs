using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>The outbox handlers of a node without a host. A host takes them from dependency injection.</summary>
public sealed class OutboxHandlers : IOutboxSender
{
    const int MinCallLimit = 256;

    readonly Dictionary<Type, Deliver> _handlers = [];
    readonly Dictionary<(IActorRef Node, Type Outbox), int> _calls = [];

    /// <summary>Creates an empty set.</summary>
    public OutboxHandlers() => Find = _handlers.GetValueOrDefault;

    internal OutboxHandlers(Func<Type, Deliver?> find) => Find = find;

    internal delegate Task<object?> Deliver(object message, OutboxContext context, CancellationToken cancellation);

    /// <summary>The outboxes whose handlers only ask an actor.</summary>
    internal IReadOnlyCollection<Type> OfActors { get; init; } = [];

    Func<Type, Deliver?> Find { get; }

    /// <summary>Adds the handler of the outbox of <typeparamref name="T"/>, before the node starts.</summary>
    /// <exception cref="ArgumentException">That outbox already has a handler.</exception>
    public OutboxHandlers Add<T>(IOutboxHandler<T> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        _handlers.Add(typeof(T), (message, context, cancellation) =>
            handler.Deliver((T)message, context, cancellation));
        return this;
    }

    bool IOutboxSender.Handles(Type outbox) => Find(outbox) is not null;

    bool IOutboxSender.GoesToActor(Type outbox) => OfActors.Contains(outbox);

    // Calls are limited, because one that ignores its cancellation cannot be aborted and holds memory or a thread. Each
    // timeout would leak another.
    void IOutboxSender.Send(OutboxAttempt attempt)
    {
        var limit = Math.Max(MinCallLimit, 4L * attempt.MaxConcurrent);
        if (Count(attempt, 1) <= limit) Call(attempt);
        else End(attempt, null, new InvalidOperationException($"The handler was not called, because {limit} earlier "
            + $"calls for {attempt.Outbox} have not returned: they ignore their cancellation. Pass the token to all "
            + "I/O of the handler. A restart of this process ends them."));
    }

    [SuppressMessage("ApiDesign", "RS0030", Justification = "A handler may block. The simulation has its own sender.")]
    [SuppressMessage("Design", "CA1031", Justification = "Whatever a handler throws is a failed attempt.")]
    void Call(OutboxAttempt attempt) => _ = Task.Run(async () =>
    {
        try
        {
            var call = Find(attempt.Outbox)!(attempt.Message, attempt.Context, attempt.Cancellation);
            End(attempt, await call.NoContext(), null);
        }
        catch (Exception cause)
        {
            End(attempt, null, cause);
        }
    });

    void End(OutboxAttempt attempt, object? result, Exception? error)
    {
        Count(attempt, -1);
        attempt.End(result, error);
    }

    int Count(OutboxAttempt attempt, int change)
    {
        var key = (attempt.Node, attempt.Outbox);
        lock (_calls)
        {
            var count = _calls[key] = _calls.GetValueOrDefault(key) + change;
            if (count == 0) _calls.Remove(key);
            return count;
        }
    }
}
