using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>Logs probable mistakes in an actor system's configuration, each once.</summary>
internal static class ConfigWarnings
{
    // Durations outside RaftSettings, whose reader warns of a missing unit itself.
    static readonly string[] Durations =
    [
        RemotingChecks.GateKey,
        RemotingChecks.QuarantineKey,
        TlsSettings.HandshakeTimeoutKey,
        TlsSettings.WarnBeforeExpiryKey,
        "akka.actor.raft-dispatcher.patience",
    ];

    /// <summary>Logs the configuration's warnings and the given ones.</summary>
    public static void Tell(ActorSystem system, IEnumerable<string> ofSettings)
    {
        foreach (var warning in Of(system.Settings.Config).Concat(ofSettings)) Notices.WarnOnce(system, warning);
    }

    public static IEnumerable<string> Of(Config config) => AkkaHocon.MisreadKeys(config).Concat(WithoutUnit(config));

    static IEnumerable<string> WithoutUnit(Config config) =>
        config.IsEmpty
            ? []
            : Durations.Where(config.HasPath).Select(key => SettingsReader.WithoutUnit(key, config.GetString(key)))
                .OfType<string>();
}
