using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Queries;
using AkkaRaft.Persistence.Setup;

namespace AkkaRaft.Persistence;

/// <summary>
/// The Akka extension that connects the plug-ins to the persistence group. Without a host, it starts this
/// ActorSystem's node or client, as <c>akka.persistence.raft.mode</c> says.
/// </summary>
public sealed class RaftPersistence : IExtension
{
    /// <summary>The journal's path in the configuration.</summary>
    public const string JournalPluginId = "akka.persistence.journal.raft";

    /// <summary>The snapshot store's path in the configuration.</summary>
    public const string SnapshotPluginId = "akka.persistence.snapshot-store.raft";

    internal const string ConfigPath = "akka.persistence.raft";

    internal RaftPersistence(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(PluginConfig());
        var timeouts = Timeouts.Read(system.Settings.Config);
        // So that an unknown serializer fails the start, and not the first actor.
        _ = PluginSerializer.OfJournal(system);
        _ = PluginSerializer.OfSnapshots(system);
        var terminated = new CancellationTokenSource();
        system.RegisterOnTermination(terminated.Cancel);
        Link = new GroupLink(GroupStart.For(system), timeouts);
        Batcher = new Batcher(Link, TimeProvider.System);
        Wakeups = new Wakeups(Link, terminated.Token);
    }

    internal GroupLink Link { get; }

    internal Batcher Batcher { get; }

    internal Wakeups Wakeups { get; }

    internal Writers Writers { get; } = new();

    internal SnapshotLoads SnapshotLoads { get; } = new();

    internal Lanes EventLanes { get; } = new();

    /// <summary>Orders each id's snapshot requests, apart from its events so that they delay no event.</summary>
    internal Lanes SnapshotLanes { get; } = new();

    /// <summary>The extension of a system. The first call starts the node or client.</summary>
    /// <param name="system">The application's actor system.</param>
    /// <exception cref="ConfigurationException">The settings cannot work.</exception>
    public static RaftPersistence Get(ActorSystem system) =>
        system.WithExtension<RaftPersistence, RaftPersistenceProvider>();

    /// <summary>
    /// The fallback of an application without a host. It makes these plug-ins Akka's defaults, starts the extension
    /// with the ActorSystem, and includes <see cref="Raft.RemotingConfig"/>.
    /// </summary>
    public static Config DefaultConfig() => ConfigurationFactory.ParseString($"""
        akka.extensions = ["{typeof(RaftPersistenceProvider).FullName}, AkkaRaft.Persistence"]
        akka.persistence.journal.plugin = {JournalPluginId}
        akka.persistence.snapshot-store.plugin = {SnapshotPluginId}
        """).WithFallback(PluginConfig()).WithFallback(Raft.RemotingConfig());

    /// <summary>Parsed anew at each call, since Akka's merges can modify a config.</summary>
    internal static Config PluginConfig() =>
        ConfigurationFactory.FromResource<RaftPersistence>("AkkaRaft.Persistence.persistence.conf");
}

/// <summary>Makes the <see cref="RaftPersistence"/> extension. Name it in <c>akka.extensions</c>.</summary>
public sealed class RaftPersistenceProvider : ExtensionIdProvider<RaftPersistence>
{
    /// <inheritdoc />
    public override RaftPersistence CreateExtension(ExtendedActorSystem system) => new(system);
}
