using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>One call of <c>WithRaftOutbox</c>: an outbox handler that asks a registered actor.</summary>
internal sealed class ActorOutbox(Type outbox, Type key, Func<object, OutboxContext, object> wrap,
    Func<object, object, object?> resultOf)
{
    /// <summary>An attempt ends before the node's own timeout, whose error would not name the actor.</summary>
    const double ShareOfTimeout = 0.9;

    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, Dictionary<Type, ActorOutbox>> Declared = [];

    readonly TaskCompletionSource<IActorRef> _atStartup = new(TaskCreationOptions.RunContinuationsAsynchronously);

    string Call => $"WithRaftOutbox<{outbox.Name}, {key.Name}>";

    public static IReadOnlyDictionary<Type, ActorOutbox> AllOf(AkkaConfigurationBuilder akka) =>
        Declared.GetOrCreateValue(akka);

    public void AddTo(AkkaConfigurationBuilder akka)
    {
        var all = Declared.GetOrCreateValue(akka);
        if (!all.TryAdd(outbox, this)) throw TwoReceivers(all[outbox].Call);
        // Startup tasks run after all actors are registered, in whichever order the application has declared them.
        akka.AddStartup((system, registry) =>
        {
            _atStartup.TrySetResult(CheckedReceiver(DependencyResolver.For(system).Resolver, registry));
        });
    }

    public OutboxHandlers.Deliver HandlerIn(IServiceProvider services, TimeSpan timeout) =>
        async (message, context, cancellation) =>
        {
            // A node may lead before the host has registered its other actors. The registry's GetAsync would not do: it
            // can miss a registration that happens at the same time.
            if (!services.GetRequiredService<ActorRegistry>().TryGet(key, out var actor))
                actor = await _atStartup.Task.WaitAsync(cancellation).NoContext();
            var reply = await Ask(actor, wrap(message, context), timeout * ShareOfTimeout, cancellation).NoContext();
            return resultOf(message, reply);
        };

    async Task<object> Ask(IActorRef actor, object message, TimeSpan timeout, CancellationToken cancellation)
    {
        object reply;
        try
        {
            reply = await actor.Ask<object>(message, timeout, cancellation).NoContext();
        }
        catch (AskTimeoutException cause)
        {
            throw new TimeoutException($"{actor.Path} ({Call}) has not acknowledged a {message.GetType().Name}, and "
                + "may have handled it. It must reply to Sender, with any message. A shard region also needs a message "
                + "extractor that knows this type.", cause);
        }

        // Whoever replies with an exception does not mean that the message may be forgotten.
        if (reply is Exception error)
            throw new InvalidOperationException($"{actor.Path} ({Call}) has replied with an exception: "
                + $"{error.Message}", error);

        return reply;
    }

    IActorRef CheckedReceiver(IDependencyResolver resolver, IActorRegistry registry)
    {
        var handler = typeof(IOutboxHandler<>).MakeGenericType(outbox);
        if (resolver.GetService<IServiceProviderIsService>()?.IsService(handler) == true)
            throw TwoReceivers($"the service IOutboxHandler<{outbox.Name}>");
        if (!registry.TryGet(key, out var actor))
            throw new InvalidOperationException($"{Call} has found no actor under the key {key}, so this node could "
                + $"not deliver the outbox. The host stops. Call registry.Register<{key.Name}>(actor) in WithActors, "
                + "or use that key for a shard region or its proxy, on every node of the group.");
        return actor;
    }

    InvalidOperationException TwoReceivers(string other) =>
        new($"The outbox of {outbox} has two receivers: {other} and {Call}. Each message goes to one. Remove the "
            + "other, or declare a second outbox.");
}
