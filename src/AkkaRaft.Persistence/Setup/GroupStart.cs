using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using AkkaRaft.Hosting;
using AkkaRaft.Persistence.Plugins;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Persistence.Setup;

/// <summary>Starts or finds the Raft node or client that the plug-ins use, and rejects invalid setups.</summary>
internal static class GroupStart
{
    public static Func<TimeSpan, CancellationToken, Task<RaftClient>> For(ActorSystem system, DeclaredGroup group)
    {
        if (group.Mode == "host")
        {
            var hosted = Hosted(system, group);
            return (timeout, cancel) => hosted.GetClient(timeout, cancel);
        }

        var path = group.Section is null ? RaftPersistence.ConfigPath : $"{DeclaredGroup.GroupsPath}.{group.Name}";
        var client = Task.FromResult(group.Mode switch
        {
            "node" => StartNode(system, group.Name),
            "client" => StartClient(system, group),
            _ => throw new ConfigurationException($"{path}.mode = {group.Mode}: use node or client."),
        });
        return (_, _) => client;
    }

    /// <summary>Refuses a node that stores its own log in these plug-ins. Arguments override the settings.</summary>
    public static void CheckStorage(ActorSystem system, RaftSettings node, string? journal = null,
        string? snapshots = null)
    {
        foreach (var plugin in (string[])[journal ?? node.JournalPluginId, snapshots ?? node.SnapshotPluginId])
        {
            if (plugin.Length > 0 && Type.GetType(system.Settings.Config.GetString($"{plugin}.class", "")) is var type
                && (type == typeof(RaftJournal) || type == typeof(RaftSnapshotStore)))
                throw new ConfigurationException($"Group \"{node.GroupId}\" cannot keep its own log or snapshots in "
                    + $"{plugin}, which stores them in that group. Leave out akka.raft.journal.plugin-id and "
                    + "akka.raft.snapshot.plugin-id, and set akka.raft.data-dir.");
        }
    }

    static IRaft<PersistenceMachine> Hosted(ActorSystem system, DeclaredGroup group) =>
        system.Settings.Setup.Get<DependencyResolverSetup>() is { HasValue: true } setup
        && setup.Value.DependencyResolver.GetService<IServiceProvider>() is var services
        && (group.Section is null
            ? services.GetService<IRaft<PersistenceMachine>>()
            : services.GetKeyedService<IRaft<PersistenceMachine>>(group.Name)) is { } hosted
            ? hosted
            : throw new ConfigurationException("The persistence group is not among the host's services. Call "
                + "services.AddRaft() as well as WithRaftPersistence or WithRaftPersistenceClient.");

    static RaftClient StartNode(ActorSystem system, string group)
    {
        system.Settings.InjectTopLevelFallback(GroupDefaults.ForNode(group, _ => false));
        var settings = RaftSettings.Create(system, group);
        CheckStorage(system, settings);
        return Raft.Get(system).Start(Props.Create(() => new PersistenceMachine()), settings).Client;
    }

    static RaftClient StartClient(ActorSystem system, DeclaredGroup group)
    {
        var settings = (group.Section?.GetConfig("client") is { } own
            ? RaftClientSettings.Create(
                own.Root.AtKey("client").WithFallback(system.Settings.Config.GetConfig("akka.raft") ?? Config.Empty))
            : RaftClientSettings.Create(system)).WithGroupId(GroupId.Parse(group.Name));
        return RaftClient.Create(system,
            settings.MaxPayloadSize == 0 ? settings with { MaxPayloadSize = GroupDefaults.MaxPayloadSize } : settings);
    }
}
