using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.Journals;

/// <summary>Finds the package AkkaRaft.Sql, which adds what Raft needs to Akka.Persistence.Sql's plug-ins.</summary>
internal static class SqlPackage
{
    const string Plugins = "AkkaRaft.Sql.SqlPlugins, AkkaRaft.Sql";
    const string TheirNamespace = "Akka.Persistence.Sql.";

    /// <summary>The id of the plug-in that a node uses in place of the configured one.</summary>
    /// <exception cref="ConfigurationException">The plug-in needs the package, which is missing.</exception>
    public static string Replace(ActorSystem system, string plugin)
    {
        var className = system.Settings.Config.GetString($"{plugin}.class", "");
        if (!className.StartsWith(TheirNamespace, StringComparison.Ordinal)) return plugin;
        // Also if the application has Akka.Persistence.Sql: alone, that may confirm a write that is not durable.
        var plugins = Type.GetType(Plugins) ?? throw new ConfigurationException(
            $"The plug-in {plugin} keeps the node's data in a database, which needs the package AkkaRaft.Sql. Add it "
            + "to the application: dotnet add package AkkaRaft.Sql. The configuration and the data stay as they are.");
        return plugins.GetMethod(nameof(Replace))!.CreateDelegate<Func<ActorSystem, string, string>>()(system, plugin);
    }
}
