using Akka.Actor;

namespace AkkaRaft.Persistence.Plugins;

/// <summary>The actor whose request a plug-in is handling. Akka does not pass it, but the write's precondition that
/// rejects a stale actor (the fence) needs it.</summary>
/// <remarks>
/// It is known only if Akka calls the plug-in's method synchronously, within the request's message. A later call would
/// see another actor, or none, and write without a fence. Such a call is on another thread or after
/// <see cref="Leave"/>, and so fails. A thread never reads its own id here unless it is between the two calls.
/// </remarks>
internal sealed class CurrentCaller
{
    IActorRef? _actor;
    int _thread;

    public IActorRef Actor => _thread == Environment.CurrentManagedThreadId && _actor is { } actor
        ? actor
        : throw new NotSupportedException($"Akka.NET {typeof(ActorSystem).Assembly.GetName().Version} called the "
            + "plug-in asynchronously, so its writers cannot be fenced. Nothing was changed. Use the version of "
            + "Akka.NET that AkkaRaft.Persistence was built with, or upgrade AkkaRaft.");

    /// <param name="actor">Null for a message that is not a request.</param>
    public void Enter(IActorRef? actor) => (_actor, _thread) = (actor, Environment.CurrentManagedThreadId);

    public void Leave() => (_actor, _thread) = (null, 0);
}
