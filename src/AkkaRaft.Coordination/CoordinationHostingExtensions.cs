using Akka.Configuration;
using Akka.Hosting;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Hosting;
using Medallion.Threading;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AkkaRaft.Coordination;

/// <summary>Locks, keys and leases in an application with Akka.Hosting.</summary>
public static class CoordinationHostingExtensions
{
    const string Group = "coordination";

    /// <summary>For a transaction that compares and writes the largest value.</summary>
    const int MaxPayloadSize = 4 * 1024 * 1024;

    /// <summary>
    /// Calls <c>AddRaft</c>, and makes <see cref="RaftLocks"/>, <see cref="IDistributedLockProvider"/> and
    /// <see cref="KeyValueStore"/> services.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public static IServiceCollection AddRaftCoordination(this IServiceCollection services,
        Action<CoordinationOptions>? configure = null)
    {
        var options = new CoordinationOptions();
        configure?.Invoke(options);
        options = options.Checked();
        services.AddRaft().AddSingleton(
            all => new Connection(all.GetRequiredService<IRaft<CoordinationMachine>>().GetClient, options));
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
    /// It sets HOCON, since Akka.Hosting's <c>LeaseImplementation</c> option fails in Akka.NET 1.5.75.
    /// </remarks>
    public static AkkaConfigurationBuilder WithRaftLease(this AkkaConfigurationBuilder akka)
    {
        ArgumentNullException.ThrowIfNull(akka);
        akka.AddHocon(RaftLease.DefaultConfig(), HoconAddMode.Append);
        return akka.AddHocon(ConfigurationFactory.ParseString($$"""
            akka.cluster {
              downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
              split-brain-resolver.active-strategy = lease-majority
              split-brain-resolver.lease-majority.lease-implementation = "{{RaftLease.ConfigPath}}"
              singleton.use-lease = "{{RaftLease.ConfigPath}}"
              sharding.use-lease = "{{RaftLease.ConfigPath}}"
            }
            """), HoconAddMode.Prepend);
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
