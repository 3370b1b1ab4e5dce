using Akka.Configuration;
using AkkaRaft.Build;

namespace AkkaRaft.TestSupport;

/// <summary>What tests compare between this build and the <see cref="LastRelease"/>.</summary>
internal static class Release
{
    /// <summary>The format to which groups of this build switch.</summary>
    public static int NewestFormat => Formats.Newest;

    /// <summary>All settings of the last release with their defaults, as HOCON.</summary>
    public static string Settings => RepositoryRoot.Read("tests", "released", $"settings-{LastRelease.Number}.conf");

    /// <summary>The keys below <c>akka.raft</c> that the release notes tell users to delete.</summary>
    public static IReadOnlyList<string> DeletedKeys { get; } =
    [
        "tick-interval", "append-max-bytes", "peer-unreachable-warning-after", "greeting-interval", "transfer-on-stop",
        "random-seed", "journal.store", "journal.allow-in-memory", "journal.max-event-bytes", "snapshot.chunk-bytes",
        "snapshot.store-chunk-bytes", "testing", "client.sessions", "client.retry-interval",
        "client.leader-poll-interval", "client.silence-before-probe", "client.max-batch-bytes",
        "client.max-command-size", "cluster.address-hints", "cluster.hand-over-on-leave",
    ];

    /// <summary>Parses HOCON that contains <see cref="Settings"/>, and deletes <see cref="DeletedKeys"/>.</summary>
    public static Config Upgraded(string hocon)
    {
        var config = ConfigurationFactory.ParseString(hocon);
        foreach (var path in DeletedKeys.Select(key => $"akka.raft.{key}"))
        {
            var dot = path.LastIndexOf('.');
            config.GetValue(path[..dot]).GetObject().Items.Remove(path[(dot + 1)..]).ShouldBeTrue(path);
        }

        return config;
    }

    /// <summary>The keys below a path that the last release had, and that a package's defaults lack.</summary>
    public static IEnumerable<string> SettingsMissingFrom(Config defaults, string path)
    {
        var released = KeysBelow(path, ConfigurationFactory.ParseString(Settings)).ToList();
        released.ShouldNotBeEmpty();
        return released.Where(key => !defaults.HasPath(key));
    }

    static IEnumerable<string> KeysBelow(string path, Config settings) => settings.GetValue(path).IsObject()
        ? settings.GetValue(path).GetObject().Items.Keys.SelectMany(key => KeysBelow($"{path}.{key}", settings))
        : [path];
}
