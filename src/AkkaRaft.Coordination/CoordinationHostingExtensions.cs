using Akka.Hosting;
using AkkaRaft.Coordination.AkkaLeases;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Hosting;
using Medallion.Threading;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Coordination;

/// <summary>Locks, keys and leases in an application with Akka.Hosting.</summary>
public static class CoordinationHostingExtensions
{
    const string Group = "coordination";

    /// <summary>Large enough for a transaction that compares and writes the largest value.</summary>
    const int MaxPayloadSize = 4 * 1024 * 1024;

    /// <summary>
    /// Calls <c>AddRaft</c>, and makes <see cref="RaftLocks"/>, <see cref="IDistributedLockProvider"/> and
    /// <see cref="KeyValueStore"/> services. The host's start fails if it has no node or client of the group.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public static IServiceCollection AddRaftCoordination(this IServiceCollection services,
        Action<CoordinationOptions>? configure = null)
    {
        var options = new CoordinationOptions();
        configure?.Invoke(options);
        options = options.Checked();
        services.AddRaft().AddHostedService<GroupCheck>().AddSingleton(
            all => new Connection(all.GetRequiredService<IRaft<CoordinationMachine>>().GetClient, options)
                { Log = options.Logger ?? all.GetService<ILogger<RaftLocks>>() });
        services.TryAddSingleton(all => new RaftLocks(all.GetRequiredService<Connection>()));
        services.TryAddSingleton(all => new KeyValueStore(all.GetRequiredService<Connection>()));
        return services.AddSingleton<IDistributedLockProvider>(all => all.GetRequiredService<RaftLocks>());
    }

    /// <summary>
    /// Runs this process's node of the coordination group: <c>WithRaft</c> for <see cref="CoordinationMachine"/>, with
    /// the defaults <c>GroupId</c> "coordination" and <c>MaxPayloadSize</c> 4 MiB.
    /// </summary>
    public static AkkaConfigurationBuilder WithRaftCoordination(this AkkaConfigurationBuilder akka,
        IConfigurationSection section) => akka.WithRaft<CoordinationMachine>(WithDefaults(section));

    /// <inheritdoc cref="WithRaftCoordination(AkkaConfigurationBuilder, IConfigurationSection)" />
    public static AkkaConfigurationBuilder WithRaftCoordination(this AkkaConfigurationBuilder akka,
        Action<RaftOptions>? configure = null) => akka.WithRaft<CoordinationMachine>(options =>
    {
        (options.GroupId, options.MaxPayloadSize) = (Group, MaxPayloadSize);
        configure?.Invoke(options);
    });

    /// <summary>Connects a process without a node to the coordination group, with the same defaults.</summary>
    public static AkkaConfigurationBuilder WithRaftCoordinationClient(this AkkaConfigurationBuilder akka,
        IConfigurationSection section) => akka.WithRaftClient<CoordinationMachine>(WithDefaults(section));

    /// <summary>
    /// Makes the split-brain resolver (<c>lease-majority</c>), singletons and sharding use <see cref="RaftLease"/>.
    /// </summary>
    /// <remarks>
    /// <para>The host's start fails if this process has no node or client of the coordination group, or the lease's
    /// times cannot work. It does not wait for the group: the health check <c>raft-lease</c> is Degraded while no lease
    /// can be acquired.</para>
    /// <para>It sets HOCON, since Akka.Hosting's <c>LeaseImplementation</c> option fails in Akka.NET 1.5.75.</para>
    /// </remarks>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="fastFailover">Adds <see cref="RaftLease.FastFailoverConfig"/>. The application's HOCON overrides
    /// it.</param>
    public static AkkaConfigurationBuilder WithRaftLease(this AkkaConfigurationBuilder akka, bool fastFailover = false)
    {
        ArgumentNullException.ThrowIfNull(akka);
        if (fastFailover) akka.AddHocon(LeaseConfigs.FastFailover, HoconAddMode.Append);
        // WithClustering may already have added Akka's defaults, which use no lease.
        return akka.AddHocon(LeaseConfigs.Defaults, HoconAddMode.Append)
            .AddHocon(LeaseConfigs.Users, HoconAddMode.Prepend)
            .AddStartup((system, _) => SystemLeases.Of(system).Configured().CheckSetup())
            .WithHealthCheck("raft-lease", new LeaseHealthCheck(), HealthStatus.Degraded, ["raft", "lease"]);
    }

    static IConfigurationSection WithDefaults(IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(section);
        return new ConfigurationBuilder()
            .AddInMemoryCollection(
                [new($"{section.Path}:GroupId", Group), new($"{section.Path}:MaxPayloadSize", $"{MaxPayloadSize}")])
            .AddInMemoryCollection(section.AsEnumerable()).Build().GetSection(section.Path);
    }
}
