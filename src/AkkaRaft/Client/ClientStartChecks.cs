using Akka.Actor;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>Rejects settings with which a client would fail silently, and logs configuration warnings.</summary>
internal static class ClientStartChecks
{
    public static void Check(ActorSystem system, RaftClientSettings settings)
    {
        ConfigWarnings.Tell(system, settings.Warnings);
        var errors = settings.Errors().ToList();
        if (((ExtendedActorSystem)system).Provider is LocalActorRefProvider)
            errors.Add($"akka.actor.provider = {system.Settings.ProviderClass}: nodes could not answer. Set it to "
                + "remote or cluster.");

        errors.AddRange(RemotingChecks.FrameErrors(system.Settings.Config,
            ("akka.raft.client.max-batch-bytes", settings.MaxBatchBytes)));
        errors.AddRange(RemotingChecks.TlsErrors(system.Settings.Config));
        if (errors.Count > 0) throw RaftClientSettings.Refusal(errors);
        if (UnusedTlsWarning.Warning(system.Settings.Config) is { } unused && Notices.Of(system).IsNew(unused))
            Logging.GetLogger(system, typeof(RaftClient)).Warning("{0}", unused);
    }
}
