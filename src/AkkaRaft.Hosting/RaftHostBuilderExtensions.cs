using Akka.Hosting;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Hosting.Stopping;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting;

/// <summary>A replicated state machine in an application that has no ActorSystem of its own.</summary>
public static class RaftHostBuilderExtensions
{
    /// <summary>
    /// Runs this process's node of a group, with the settings of the section <c>Raft</c>, and makes
    /// <see cref="IRaft{T}"/> a service.
    /// </summary>
    /// <remarks>
    /// <para>This creates the ActorSystem, sends its log to the host's loggers, and adds the node's health checks. The
    /// system's name is <c>Raft:SystemName</c>, or else <c>Raft:ClusterId</c>, or else <c>raft</c>. The top-level
    /// setting <c>DrainTime</c> sets <see cref="RaftHostingOptions.DrainTime"/>.</para>
    /// <para>An application that calls <c>AddAkka</c> itself, for example for Akka.Cluster, uses
    /// <c>builder.Services.AddRaft()</c> and <c>WithRaft</c> instead.</para>
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Dependency injection creates a new one each time the node restarts
    /// it; it needs no registration.</typeparam>
    /// <param name="builder">The application's builder.</param>
    /// <param name="configure">Adds actors, outboxes or further groups. It runs after the group was added, so those
    /// actors start after the group's actor.</param>
    /// <exception cref="InvalidOperationException">This method or <c>AddAkka</c> was called before. A later
    /// <c>AddAkka</c> fails the host's start.</exception>
    public static IHostApplicationBuilder AddRaft<TMachine>(this IHostApplicationBuilder builder,
        Action<AkkaConfigurationBuilder>? configure = null)
        where TMachine : RaftStateMachine
    {
        ArgumentNullException.ThrowIfNull(builder);
        var section = builder.Configuration.GetSection("Raft");
        builder.Services.AddRaft();
        DrainSetting.AddTo(builder.Services, builder.Configuration);
        OwnedActorSystem.AddTo(builder.Services, section, akka =>
        {
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger()).WithRaft<TMachine>(section);
            configure?.Invoke(akka);
        });
        return builder;
    }
}
