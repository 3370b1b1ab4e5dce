using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Plugins;
using AkkaRaft.Persistence.Setup;
using AkkaRaft.Persistence.Slicing;

namespace AkkaRaft.Persistence;

/// <summary>
/// The Akka extension that connects the plug-ins to the persistence group, or to several. Without a host, it starts
/// this ActorSystem's node or client of each, as <c>akka.persistence.raft.mode</c> says.
/// </summary>
public sealed class RaftPersistence : IExtension
{
    /// <summary>The journal's path in the configuration.</summary>
    public const string JournalPluginId = "akka.persistence.journal.raft";

    /// <summary>The snapshot store's path in the configuration.</summary>
    public const string SnapshotPluginId = "akka.persistence.snapshot-store.raft";

    internal const string ConfigPath = "akka.persistence.raft";

    readonly List<JournalGroup> _groups = [];

    internal RaftPersistence(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(PluginConfig());
        var timeouts = Timeouts.Read(system.Settings.Config);
        // So that an unknown serializer fails the start, and not the first actor.
        _ = PluginSerializer.OfJournal(system);
        _ = PluginSerializer.OfSnapshots(system);
        var terminated = new CancellationTokenSource();
        system.RegisterOnTermination(terminated.Cancel);
        var declared = DeclaredGroup.ReadAll(system.Settings.Config);
        if (declared.Count > 1) RememberedEntities.RefuseIn(system.Settings.Config);
        // Now, because the journal actor would change the configuration while other extensions start and do the same.
        if (declared.Count > 1) JournalRouter.Declare(system, JournalPluginId, declared.Count);
        foreach (var group in declared)
            _groups.Add(new JournalGroup(group, GroupStart.For(system, group), _groups, timeouts, terminated.Token));
        Groups = [.. declared.Select(group => group.Name)];
    }

    /// <summary>The names of the groups that store the journal, in the order of their slices.</summary>
    public IReadOnlyList<string> Groups { get; }

    internal IReadOnlyList<JournalGroup> All => _groups;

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

    /// <summary>The name of the group that stores an actor's events and snapshots.</summary>
    /// <param name="persistenceId">The actor's id.</param>
    public string GroupOf(string persistenceId)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        return For(persistenceId).Name;
    }

    internal JournalGroup For(string? id) => _groups[PlaceOf(id)];

    /// <summary>The position of an id's group in <see cref="All"/>. The request for a null id fails later.</summary>
    internal int PlaceOf(string? id)
    {
        if (_groups.Count == 1) return 0;
        var (slice, place) = (SliceRange.SliceOf(id ?? ""), 0);
        while (!_groups[place].Slices.Contains(slice)) place++;
        return place;
    }

    /// <exception cref="ArgumentException">The journal has no such group.</exception>
    internal JournalGroup Named(string group) => _groups.Find(one => one.Name == group)
        ?? throw new ArgumentException($"The journal has no group \"{group}\". Use one of: "
            + $"{string.Join(", ", Groups)}.", nameof(group));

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
