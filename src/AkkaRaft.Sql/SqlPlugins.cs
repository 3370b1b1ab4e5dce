using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal;
using Akka.Persistence.Sql.Snapshot;
using LinqToDB;

namespace AkkaRaft.Sql;

/// <summary>
/// Replaces the Akka.Persistence.Sql plug-ins for a database server with the node's own subclasses. These create only
/// missing tables (<see cref="SqlTables" />), and never let the driver time out a commit.
/// </summary>
internal static class SqlPlugins
{
    const string Suffix = "~raft";

    /// <summary>Registers the replacement and returns its id; <paramref name="plugin"/> if it needs none.</summary>
    /// <remarks><see cref="Journals.SqlPackage" /> finds this method by its name.</remarks>
    public static string Replace(ActorSystem system, string plugin)
    {
        var block = system.Settings.Config.GetConfig(plugin);
        var ours = Type.GetType(block?.GetString("class", "") ?? "", throwOnError: false) is not { } type ? null
            : type == typeof(SqlWriteJournal) ? typeof(SqlJournal)
            : type == typeof(SqlSnapshotStore) ? typeof(SqlSnapshots) : null;
        if (ours is null || IsFor("SQLite", block!)) return plugin;

        // Only Akka.Persistence.Sql can read these options.
        if (system.Settings.Setup.Get<DataOptionsSetup>().HasValue) return plugin;

        var changed = ConfigurationFactory.ParseString($"class = \"{ours.FullName}, {ours.Assembly.GetName().Name}\"")
            .WithFallback(block);
        foreach (var name in $"{plugin}{Suffix}".Split('.').Reverse()) changed = changed.Root.AtKey(name);
        system.Settings.InjectTopLevelFallback(changed);
        return plugin + Suffix;
    }

    public static Config Changed(Config plugin)
    {
        var changed = ConfigurationFactory.ParseString("auto-initialize = off");
        if (IsFor("PostgreSQL", plugin) && plugin.GetString("connection-string", "") is { Length: > 0 } connection)
        {
            // A timeout does not undo a commit that waits for a synchronous standby: the server then reports success
            // for rows that only it has. Of two equal keys, the last one wins.
            var unlimited = JsonEncodedText.Encode($"{connection.TrimEnd(';', ' ')};Command Timeout=0");
            changed = ConfigurationFactory.ParseString($"connection-string = \"{unlimited}\"").WithFallback(changed);
        }

        return changed.WithFallback(plugin);
    }

    public static bool MayCreateTables(Config plugin) => plugin.GetBoolean("auto-initialize", true);

    /// <summary>Options that the application set in code.</summary>
    public static DataOptions? OptionsOf(ActorSystem system, string? plugin) =>
        plugin is not null && system.Settings.Setup.Get<MultiDataOptionsSetup>() is { HasValue: true } setup
        && setup.Value.TryGetDataOptionsFor(plugin, out var options) ? options : null;

    static bool IsFor(string database, Config plugin) =>
        plugin.GetString("provider-name", "").StartsWith(database, StringComparison.OrdinalIgnoreCase);
}
