using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Actions;

namespace AkkaRaft;

/// <summary>The outbox handlers of a node without a host. A host takes them from dependency injection.</summary>
public sealed class OutboxHandlers : IOutboxSender
{
    readonly Dictionary<Type, Deliver> _handlers = [];

    /// <summary>Makes an empty set.</summary>
    public OutboxHandlers() => Find = _handlers.GetValueOrDefault;

    internal OutboxHandlers(Func<Type, Deliver?> find) => Find = find;

    internal delegate Task<object?> Deliver(object message, OutboxContext context, CancellationToken cancellation);

    Func<Type, Deliver?> Find { get; }

    /// <summary>Adds the handler of the outbox of <typeparamref name="T"/>, before the node starts.</summary>
    /// <exception cref="ArgumentException">It has one already.</exception>
    public OutboxHandlers Add<T>(IOutboxHandler<T> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        _handlers.Add(typeof(T), (message, context, cancellation) =>
            handler.Deliver((T)message, context, cancellation));
        return this;
    }

    bool IOutboxSender.Handles(Type outbox) => Find(outbox) is not null;

    [SuppressMessage("ApiDesign", "RS0030", Justification = "A handler may block. The simulation has its own sender.")]
    [SuppressMessage("Design", "CA1031", Justification = "Whatever a handler throws is a failed attempt.")]
    void IOutboxSender.Send(OutboxAttempt attempt) => _ = Task.Run(async () =>
    {
        try
        {
            attempt.End(await Find(attempt.Outbox)!(attempt.Message, attempt.Context, attempt.Cancellation).NoContext(),
                null);
        }
        catch (Exception cause)
        {
            attempt.End(null, cause);
        }
    });
}
