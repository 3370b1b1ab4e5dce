using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.Settings.Files;

namespace AkkaRaft.Transport;

/// <summary>Logs probable mistakes in an actor system's configuration, each once.</summary>
internal static class ConfigWarnings
{
    // RaftSettings does not read these.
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
        foreach (var warning in Of(system.Settings.Config).Concat(ofSettings).Where(Notices.Of(system).IsNew))
            Logging.GetLogger(system, typeof(Raft)).Warning("{0}", warning);
    }

    public static IEnumerable<string> Of(Config config) =>
        FileWarnings.Of(config).Concat(Misread(config)).Concat(WithoutUnit(config));

    /// <summary>What Akka's parser misreads silently; it may be why a setting is missing.</summary>
    public static IReadOnlyList<string> Misread(Config config)
    {
        if (config.IsEmpty) return [];
        return
        [
            .. config.Root.GetObject().Items.Keys.Where(key => key.StartsWith('\ufeff')).Select(key =>
                $"{key.TrimStart('\ufeff')}: a byte order mark precedes it, which makes it a different key. "
                + "HoconFile.Read(path) strips the mark."),
            .. AkkaHocon.Loops(config).Select(loop => $"{loop.Path} = {loop.Written}: {AkkaHocon.Misread}"),
        ];
    }

    /// <summary>The warning for a duration without a unit, or null.</summary>
    public static string? WithoutUnit(string path, string? text)
    {
        var isBare = text?.All(c => char.IsAsciiDigit(c) || c == '.') == true && text.Any(c => c is >= '1' and <= '9');
        return isBare
            ? $"{path} = {text}: without a unit this is {text}ms. Write {text}ms, or {text}s if seconds are meant."
            : null;
    }

    static IEnumerable<string> WithoutUnit(Config config) =>
        config.IsEmpty
            ? []
            : Durations.Where(config.HasPath).Select(key => WithoutUnit(key, config.GetString(key))).OfType<string>();
}
