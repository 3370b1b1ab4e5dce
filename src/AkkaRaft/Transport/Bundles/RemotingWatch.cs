using Akka.Actor;
using Akka.Remote;

namespace AkkaRaft.Transport;

/// <summary>
/// Tracks whether Akka.Remote has shut down, after which it logs an error for each message. Nodes outlive it while they
/// write their last snapshots. This has no mailbox, so the flag is set before the first such error.
/// </summary>
internal sealed class RemotingWatch(IActorRefProvider provider) : MinimalActorRef
{
    volatile bool _hasEnded;

    public bool HasEnded => _hasEnded;

    public override ActorPath Path { get; } = provider.TempContainer.Path / "akkaraft-remoting-watch";

    public override IActorRefProvider Provider => provider;

    public static RemotingWatch Of(ExtendedActorSystem system)
    {
        var watch = new RemotingWatch(system.Provider);
        if (system.Provider is IRemoteActorRefProvider)
            system.EventStream.Subscribe(watch, typeof(RemotingShutdownEvent));
        return watch;
    }

    protected override void TellInternal(object message, IActorRef sender) => _hasEnded = true;
}
