using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>Rejects settings with which a client would fail silently, and logs configuration warnings.</summary>
internal static class ClientStartChecks
{
    /// <returns>The settings, with messages that fit into the system's frames.</returns>
    public static RaftClientSettings Check(ActorSystem system, RaftClientSettings settings)
    {
        ConfigWarnings.Tell(system, settings.Warnings);
        var errors = settings.Errors().ToList();
        if (((ExtendedActorSystem)system).Provider is LocalActorRefProvider)
            errors.Add($"akka.actor.provider = {system.Settings.ProviderClass}: nodes could not answer. Set it to "
                + "remote or cluster.");

        if (RemotingChecks.FrameError(system.Settings.Config, settings.Nodes) is { } tooLarge) errors.Add(tooLarge);
        errors.AddRange(RemotingChecks.AccessErrors((ExtendedActorSystem)system));
        if (((ExtendedActorSystem)system).Provider.DefaultAddress.Host is "0.0.0.0" or "[::]")
            errors.Add($"{SocketSettings.Section}.public-hostname is not set, so nodes would take all clients for one. "
                + "Remove hostname (BindHost in appsettings.json), or set public-hostname (Host) to this machine's "
                + "address.");
        if (errors.Count > 0) throw RaftClientSettings.Refusal(errors);
        return settings with { Nodes = RemotingChecks.FitToFrame(system.Settings.Config, settings.Nodes) };
    }
}
