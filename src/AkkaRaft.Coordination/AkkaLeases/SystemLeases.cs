using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.DependencyInjection;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Hosting;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>What the leases of one ActorSystem share, so that one entry renews them all.</summary>
internal sealed class SystemLeases(ExtendedActorSystem system) : IExtension
{
    static readonly Config Defaults = RaftLease.DefaultConfig().GetConfig(RaftLease.ConfigPath);

    readonly ConcurrentDictionary<(string Group, TimeSpan Duration, double Drift), RaftLocks> _locks = [];
    readonly Lazy<RaftClient> _client = new(() => RaftClient.Create(system, RaftClientSettings.Create(system)));

    /// <summary>The last lock that each actor has acquired.</summary>
    public ConcurrentDictionary<ActorPath, RaftLock> ByActor { get; } = [];

    public static SystemLeases Of(ActorSystem system) => system.WithExtension<SystemLeases, Provider>();

    public RaftLocks LocksFor(LeaseSettings settings)
    {
        var config = settings.LeaseConfig.WithFallback(Defaults);
        var key = (config.GetString("group"), settings.TimeoutSettings.HeartbeatTimeout,
            config.GetDouble("clock-drift-bound"));
        return _locks.GetOrAdd(key, wanted =>
        {
            var locks = new RaftLocks(new Connection((timeout, cancel) => Find(wanted.Group, timeout, cancel),
                new CoordinationOptions { LeaseDuration = wanted.Duration, ClockDriftBound = wanted.Drift }));
            system.RegisterOnTermination(locks.Dispose);
            return locks;
        });
    }

    async Task<RaftClient> Find(string group, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (system.Settings.Setup.Get<DependencyResolverSetup>() is { HasValue: true } setup
            && setup.Value.DependencyResolver.GetService<IRaft<CoordinationMachine>>() is { } hosted)
            return await hosted.GetClient(timeout, cancellationToken);
        return group.Length == 0 ? _client.Value : Raft.Get(system).Group(group).Client;
    }

    sealed class Provider : ExtensionIdProvider<SystemLeases>
    {
        public override SystemLeases CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
