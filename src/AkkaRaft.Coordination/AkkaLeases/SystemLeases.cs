using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.DependencyInjection;
using AkkaRaft.Hosting;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>State shared by the Akka leases of one ActorSystem, so that one log entry renews them all.</summary>
internal sealed class SystemLeases(ExtendedActorSystem system) : IExtension
{
    static readonly Config Defaults = LeaseConfigs.Defaults.GetConfig(RaftLease.ConfigPath);

    readonly ConcurrentDictionary<(string Group, TimeSpan Duration, double Drift), Lazy<LeaseSource>> _sources = [];
    readonly Lazy<RaftClient> _client = new(() => RaftClient.Create(system, RaftClientSettings.Create(system)));

    /// <summary>The last lock that each actor has acquired.</summary>
    public ConcurrentDictionary<ActorPath, RaftLock> ByActor { get; } = [];

    public static SystemLeases Of(ActorSystem system) => system.WithExtension<SystemLeases, Provider>();

    /// <summary>The source of the leases that name <see cref="RaftLease.ConfigPath"/>.</summary>
    public LeaseSource Configured()
    {
        if (!system.Settings.Config.HasPath($"{RaftLease.ConfigPath}.lease-class"))
            throw new ConfigurationException($"The configuration has no {RaftLease.ConfigPath}.lease-class. Add "
                + "RaftLease.ClusterConfig() as a fallback.");
        var section = system.Settings.Config.GetConfig(RaftLease.ConfigPath);
        return SourceFor(section, TimeoutSettings.Create(section));
    }

    public LeaseSource SourceFor(Config section, TimeoutSettings times)
    {
        var config = section.WithFallback(Defaults);
        var (group, drift) = (config.GetString("group"), config.GetDouble("clock-drift-bound"));
        return _sources.GetOrAdd((group, times.HeartbeatTimeout, drift), _ => new Lazy<LeaseSource>(() =>
            new LeaseSource(system, (timeout, cancel) => Find(group, timeout, cancel), times, drift))).Value;
    }

    /// <summary>The lock that the actor or its nearest ancestor has acquired.</summary>
    public RaftLock? HeldBy(ActorPath actor)
    {
        for (var path = actor; path is not null; path = path.Parent)
        {
            if (ByActor.TryGetValue(path, out var held)) return held;
        }

        return null;
    }

    async Task<RaftClient> Find(string group, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (system.Settings.Setup.Get<DependencyResolverSetup>() is { HasValue: true } setup
            && setup.Value.DependencyResolver.GetService<IRaft<CoordinationMachine>>() is { } hosted)
            return await hosted.GetClient(timeout, cancellationToken).NoContext();
        return group.Length == 0 ? _client.Value : Raft.Get(system).Group(group).Client;
    }

    sealed class Provider : ExtensionIdProvider<SystemLeases>
    {
        public override SystemLeases CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
