using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Takes outbox handlers from the host's services. Each attempt has a scope, as a web request does.</summary>
internal static class InjectedOutboxHandlers
{
    static readonly MethodInfo Generic =
        typeof(InjectedOutboxHandlers).GetMethod(nameof(Of), BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>The outboxes in <paramref name="actors"/> are delivered to actors instead.</summary>
    public static OutboxHandlers In(IServiceProvider services, IReadOnlyDictionary<Type, ActorOutbox> actors,
        TimeSpan timeout) => new(outbox => actors.TryGetValue(outbox, out var actor)
            ? actor.HandlerIn(services, timeout)
            : (OutboxHandlers.Deliver?)Generic.MakeGenericMethod(outbox).Invoke(null, [services]))
        { OfActors = [.. actors.Keys] };

    static OutboxHandlers.Deliver? Of<T>(IServiceProvider services)
    {
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(IOutboxHandler<T>)) == false)
            return null;
        return async (message, context, cancellation) =>
        {
            var scope = services.CreateAsyncScope();
            await using var closing = scope.NoContext();
            return await scope.ServiceProvider.GetRequiredService<IOutboxHandler<T>>()
                .Deliver((T)message, context, cancellation).NoContext();
        };
    }
}
