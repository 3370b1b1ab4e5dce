using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>
/// Remembers whether any <see cref="GroupProxy"/> of a system has ever taken a command. A message does not carry its
/// unit of work, so from then on each unit may have commands that its <see cref="CommandEffects"/> have not counted.
/// </summary>
internal sealed class ProxiedCommands : ExtensionIdProvider<ProxiedCommands>, IExtension
{
    volatile bool _exist;
    volatile bool _someLackKey;

    public bool Exist => _exist;

    /// <summary>Whether all of them have had an idempotency key.</summary>
    public bool AreRepeatable => !_someLackKey;

    public static ProxiedCommands Of(ActorSystem system) => system.WithExtension<ProxiedCommands, ProxiedCommands>();

    public void Add(object command)
    {
        if (command is not IdempotentCommand) _someLackKey = true;
        _exist = true;
    }

    public override ProxiedCommands CreateExtension(ExtendedActorSystem system) => new();
}
