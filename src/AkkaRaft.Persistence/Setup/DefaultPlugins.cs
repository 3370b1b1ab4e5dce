using Akka.Configuration;

namespace AkkaRaft.Persistence.Setup;

/// <summary>
/// Refuses two default journals or snapshot stores. The last one would win silently, and actors would start empty.
/// </summary>
internal static class DefaultPlugins
{
    /// <summary>Akka's built-in plug-ins, which other packages' fallback configurations name.</summary>
    static readonly string[] OfAkka = ["akka.persistence.journal.inmem", "akka.persistence.snapshot-store.local", ""];

    public static string[] NamedIn(Config config) =>
    [
        config.GetString("akka.persistence.journal.plugin", ""),
        config.GetString("akka.persistence.snapshot-store.plugin", ""),
    ];

    /// <param name="before">What was named before ours were added.</param>
    /// <param name="final">The ActorSystem's configuration.</param>
    public static void RequireOurs(string[] before, Config final)
    {
        if (before.Except(OfAkka).Concat(NamedIn(final))
            .Except([RaftPersistence.JournalPluginId, RaftPersistence.SnapshotPluginId]).FirstOrDefault() is { } other)
            throw new ConfigurationException($"Both {other} and AkkaRaft.Persistence are set up as Akka's default, so "
                + "actors might not find their events. Pass isDefaultPlugin: false to one of them, or remove the "
                + "other's \"plugin\" setting. To mix them, pass it here and set the two \"plugin\" keys yourself.");
    }
}
