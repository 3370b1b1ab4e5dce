using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace AkkaRaft.Journals;

/// <summary>Validates a node's Akka.Persistence plug-ins at startup: none may lose confirmed data.</summary>
internal static class JournalPolicy
{
    const string PluginKey = "akka.raft.journal.plugin-id";
    const string DefaultPluginKey = "akka.persistence.journal.plugin";
    const string InMemoryPlugin = "akka.persistence.journal.inmem";
    const string FallbackPath = "akka.persistence.journal-plugin-fallback";

    /// <summary>Validates the journal plug-in, and returns its path. An empty id means Akka's default.</summary>
    /// <exception cref="ConfigurationException">The plug-in is missing, is not durable, or hides a second
    /// writer.</exception>
    public static string Check(ActorSystem system, string pluginId, bool allowInMemory)
    {
        // Adds Akka.Persistence's defaults.
        Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        if (string.IsNullOrEmpty(pluginId)) pluginId = config.GetString(DefaultPluginKey, "");
        if (string.IsNullOrEmpty(pluginId) || !config.HasPath(pluginId))
            throw NoBlock(PluginKey, pluginId, "journal");

        var plugin = config.GetConfig(pluginId).WithFallback(config.GetConfig(FallbackPath));
        var className = plugin.GetString("class", "");
        if (!IsInMemory(pluginId, className)) RefuseRepair(pluginId, plugin);
        else if (!allowInMemory) RefuseMemory(pluginId, className);
        return pluginId;
    }

    /// <summary>Returns the snapshot plug-in's path; null if none is configured and there is no default.</summary>
    /// <exception cref="ConfigurationException">The plug-in is missing, or loses what it confirmed.</exception>
    public static string? SnapshotPlugin(ActorSystem system, RaftSettings settings)
    {
        const string Key = "akka.raft.snapshot.plugin-id";
        const string InMemoryStore = "akka.persistence.snapshot-store.inmem";
        Persistence.Instance.Apply(system);
        var plugin = settings.SnapshotPluginId;
        if (plugin.Length == 0)
            return settings.AllowInMemoryJournal && settings.JournalPluginId == InMemoryPlugin ? InMemoryStore : null;
        if (!system.Settings.Config.HasPath(plugin)) throw NoBlock(Key, plugin, "snapshot-store");
        var store = Type.GetType(system.Settings.Config.GetString($"{plugin}.class", ""), throwOnError: false);
        if (typeof(Akka.Persistence.Snapshot.LocalSnapshotStore).IsAssignableFrom(store))
            throw new ConfigurationException(
                $"{Key} = \"{plugin}\" is Akka's store of local files ({plugin}.class), which does not sync what it "
                + "has written: in a power failure a node would lose the snapshot, and with it the entries that it "
                + $"replaces. Leave {Key} out for the node's own data folder, or name a durable store.");
        if ((plugin == InMemoryStore || typeof(Akka.Persistence.Snapshot.MemorySnapshotStore).IsAssignableFrom(store))
            && !settings.AllowInMemoryJournal)
            throw new ConfigurationException(
                $"{Key} = \"{plugin}\" is in memory: a restarted node would have lost the snapshot, and with it the "
                + $"entries that it replaces. Leave {Key} out for the node's own data folder, or name a durable "
                + "store.");
        return plugin;
    }

    public static bool IsInMemory(ActorSystem system, string pluginId) =>
        IsInMemory(pluginId, system.Settings.Config.GetString($"{pluginId}.class", ""));

    static bool IsInMemory(string pluginId, string className) =>
        pluginId == InMemoryPlugin
        || typeof(MemoryJournal).IsAssignableFrom(Type.GetType(className, throwOnError: false));

    static ConfigurationException NoBlock(string key, string plugin, string kind) => new(
        $"{key} = \"{plugin}\" names no {kind} plug-in: the configuration has no block of that path. Leave the key out "
        + "for the node's own data folder, or add the plug-in's block (hocon/postgresql.conf is an example).");

    static void RefuseMemory(string pluginId, string className) => throw new ConfigurationException(
        $"{PluginKey} = \"{pluginId}\" is an in-memory journal ({pluginId}.class = \"{className}\"): a restarted node "
        + "would have forgotten its vote and its log, and the cluster could elect two leaders or lose acknowledged "
        + $"writes. Leave {PluginKey} out for the node's own data folder, or name a durable journal.");

    static void RefuseRepair(string pluginId, Config plugin)
    {
        var mode = plugin.GetString("replay-filter.mode", "");
        if (mode.Equals("fail", StringComparison.OrdinalIgnoreCase)) return;
        throw new ConfigurationException(
            $"{pluginId}.replay-filter.mode = \"{mode}\" would hide that two writers wrote one journal, and drop "
            + $"votes or entries to repair it. A Raft journal needs {pluginId}.replay-filter.mode = fail.");
    }
}
