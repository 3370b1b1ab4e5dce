using Akka.Hosting;
using AkkaRaft.Hosting.Commands;
using AkkaRaft.Hosting.Logs;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Hosting.Stopping;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting;

/// <summary>Replicated state machines in an application with Akka.Hosting.</summary>
public static class RaftHostingExtensions
{
    /// <summary>Makes <see cref="IRaft{T}"/> a service, for each group that <c>AddAkka</c> declares.</summary>
    /// <remarks>If the process's arguments begin with <c>akkaraft</c>, the host runs the command that follows, such as
    /// <c>fold</c>, and exits instead of starting its services. If a node refuses to start and the application does not
    /// catch the exception, the process prints the reason and exits: with code 2 for a wrong setting, otherwise with
    /// code 1.</remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Configures how the host shuts down.</param>
    public static IServiceCollection AddRaft(this IServiceCollection services,
        Action<RaftHostingOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        // A second call reuses the options of the first.
        var options = services.Select(service => service.ImplementationInstance).OfType<RaftHostingOptions>()
            .FirstOrDefault() ?? new RaftHostingOptions();
        try
        {
            configure?.Invoke(options);
        }
        catch (Exception wrong) when (wrong is ArgumentOutOfRangeException or { InnerException: FormatException })
        {
            StartFailure.AddWrongSetting(wrong);
            throw;
        }

        services.TryAddSingleton(options);
        services.TryAddSingleton<NodeFailures>();
        services.AddHealthChecks();
        if (services.All(service => service.ServiceType != typeof(HostDrain)))
        {
            SettingsCheck.AddTo(services);
            ScopedConstructorCheck.AddTo(services);
            if (ServiceCommandLine.Arguments is not null) EarlyStep.Prepend<ServiceCommandLine>(services, services);
            EarlyStep.Prepend<DevelopmentDefaults>(services);
            EarlyStep.Prepend<StartFailure>(services);
            services.AddSingleton<HostDrain>().AddHostedService(all => all.GetRequiredService<HostDrain>());
        }

        services.TryAddSingleton(_ => new HostedGroups(TimeProvider.System));
        services.TryAddSingleton(typeof(IRaft<>), typeof(InjectedRaft<>));
        services.TryAddKeyedSingleton(typeof(IRaft<>), KeyedService.AnyKey, typeof(InjectedRaftOfKey<>));
        return services;
    }

    /// <summary>
    /// Sends Akka.NET's log to the host's loggers, in place of <c>AddLoggerFactory</c>. The category is the type that
    /// logs. Akka.Remote's messages about each lost or failed connection get the level Debug, since a node reports an
    /// unreachable peer itself.
    /// </summary>
    /// <param name="loggers">The builder of <c>ConfigureLoggers</c>.</param>
    public static LoggerConfigBuilder AddRaftLogger(this LoggerConfigBuilder loggers)
    {
        ArgumentNullException.ThrowIfNull(loggers);
        return loggers.AddLogger<HostLogger>();
    }

    /// <summary>
    /// For tests: each group of <c>WithRaft</c> becomes a single node in memory, at a free port on loopback, whatever
    /// its settings say about members, storage, TLS and backups. Such hosts can run in parallel.
    /// </summary>
    /// <param name="services">The application's services, before or after <c>AddAkka</c>.</param>
    public static IServiceCollection UseInMemoryRaft(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        InMemoryRaft.AddTo(services);
        return services;
    }

    /// <summary>Runs this process's node of a group, with settings in code and in HOCON.</summary>
    /// <remarks>
    /// <para>The node starts with the ActorSystem. The host's start does not wait until it is ready, and fails if the
    /// settings cannot work.</para>
    /// <para>With <c>AddRaft</c> in the Development environment, settings without members and a node id run a durable
    /// single node on loopback.</para>
    /// <para>Health checks with the tags <c>live</c>, <c>ready</c>, <c>state</c> and <c>actions</c> report on the
    /// node.</para>
    /// <para>Akka.Remote gets the settings that nodes need, unless they were set before this call.</para>
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Dependency injection creates a new one each time the node restarts
    /// it; it needs no registration.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="configure">Sets what HOCON leaves out; a contradiction is an error. Null if HOCON has all.</param>
    public static AkkaConfigurationBuilder WithRaft<TMachine>(this AkkaConfigurationBuilder akka,
        Action<RaftOptions>? configure = null)
        where TMachine : RaftStateMachine
    {
        ArgumentNullException.ThrowIfNull(akka);
        var options = new RaftOptions();
        configure?.Invoke(options);
        return GroupStarts.AddNode<TMachine>(akka, OptionSource.Of(options, OptionKeys.OfNode));
    }

    /// <summary>Runs this process's node of a group, with settings from appsettings.json, environment variables and
    /// HOCON.</summary>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="section">Has the names of <see cref="RaftOptions"/>; unknown ones are errors. Times are written as
    /// 5s or 00:00:05.</param>
    /// <inheritdoc cref="WithRaft{TMachine}(AkkaConfigurationBuilder, Action{RaftOptions})"
    ///   path="/remarks|/typeparam"/>
    public static AkkaConfigurationBuilder WithRaft<TMachine>(this AkkaConfigurationBuilder akka,
        IConfigurationSection section)
        where TMachine : RaftStateMachine
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(section);
        return GroupStarts.AddNode<TMachine>(akka, OptionSource.Of(section, OptionKeys.OfNode));
    }

    /// <summary>Runs a node of a further group, with the same section as another group.</summary>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="section">Has the names of <see cref="RaftOptions"/>.</param>
    /// <param name="groupId">The group's name, in place of the section's <c>GroupId</c>.</param>
    /// <inheritdoc cref="WithRaft{TMachine}(AkkaConfigurationBuilder, Action{RaftOptions})"
    ///   path="/remarks|/typeparam"/>
    public static AkkaConfigurationBuilder WithRaft<TMachine>(this AkkaConfigurationBuilder akka,
        IConfigurationSection section, string groupId)
        where TMachine : RaftStateMachine
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(section);
        ArgumentException.ThrowIfNullOrEmpty(groupId);
        return GroupStarts.AddNode<TMachine>(akka, OptionSource.Of(section, OptionKeys.OfNode).ForGroup(groupId));
    }

    /// <summary>Connects this process to a group that runs elsewhere, with settings in code and in HOCON.</summary>
    /// <remarks>
    /// Akka.Remote gets the settings that clients need, unless they were set before this call. Without a host in its
    /// settings, the process listens only on loopback, and nodes reply over its own connections.
    /// </remarks>
    /// <typeparam name="T">Any type that identifies the group in <see cref="IRaft{T}"/>.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="configure">Sets what HOCON leaves out; a contradiction is an error. Null if HOCON has all.</param>
    public static AkkaConfigurationBuilder WithRaftClient<T>(this AkkaConfigurationBuilder akka,
        Action<RaftClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(akka);
        var options = new RaftClientOptions();
        configure?.Invoke(options);
        return GroupStarts.AddClient<T>(akka, OptionSource.Of(options, OptionKeys.OfClient));
    }

    /// <summary>Connects this process to a group that runs elsewhere, with settings from appsettings.json, environment
    /// variables and HOCON.</summary>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="section">Has the names of <see cref="RaftClientOptions"/>; unknown ones are errors. Times are
    /// written as 5s or 00:00:05.</param>
    /// <inheritdoc cref="WithRaftClient{T}(AkkaConfigurationBuilder, Action{RaftClientOptions})"
    ///   path="/remarks|/typeparam"/>
    public static AkkaConfigurationBuilder WithRaftClient<T>(this AkkaConfigurationBuilder akka,
        IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(section);
        return GroupStarts.AddClient<T>(akka, OptionSource.Of(section, OptionKeys.OfClient));
    }
}
