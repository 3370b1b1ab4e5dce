using Akka.Actor;

namespace AkkaRaft.Transport;

/// <summary>
/// Delivers the messages that a remote <see cref="Bundler"/> combined. It has no mailbox: a message that Akka.Remote
/// delivers after the bundle would overtake those that waited in one.
/// </summary>
internal sealed class BundleReceiver(IActorRefProvider provider) : MinimalActorRef
{
    public const string LocalPath = $"/temp/{Name}";

    const string Name = "akkaraft-bundles";

    public override ActorPath Path { get; } = provider.TempContainer.Path / Name;

    public override IActorRefProvider Provider => provider;

    public static void Register(IActorRefProvider provider)
    {
        var receiver = new BundleReceiver(provider);
        provider.RegisterTempActor(receiver, receiver.Path);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not MessageBundle bundle)
        {
            provider.DeadLetters.Tell(message, sender);
            return;
        }

        foreach (var (to, from, inner) in bundle.Messages)
        {
            var receiver = provider.RootGuardian.GetChild(to.Split('/', StringSplitOptions.RemoveEmptyEntries));
            (receiver.IsNobody() ? provider.DeadLetters : receiver).Tell(inner, provider.ResolveActorRef(from));
        }
    }
}
