using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using AkkaRaft.Hosting.Starting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Commands;

/// <summary>
/// The service as its commands see it: configured, but not started. A command starts the one ActorSystem that it needs,
/// which has the service's serializers, plug-ins and secret, and none of its actors or extensions.
/// </summary>
internal sealed class IdleService(IServiceProvider services, IServiceCollection registrations)
{
    ActorSystem? _system;

    public IServiceProvider Services => services;

    public AkkaConfigurationBuilder Akka { get; } = services.GetRequiredService<AkkaConfigurationBuilder>();

    /// <summary>The service's HOCON, without Akka's defaults.</summary>
    public Config Hocon => RemotingDefaults.HoconOf(Akka);

    /// <summary>Canceled by Ctrl+C or SIGTERM, and when a node of <see cref="StartNodes"/> has failed.</summary>
    public CancellationToken Stopping { get; } =
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    /// <summary>Progress and messages, on stderr.</summary>
    public ProgressBar Progress { get; } = new(Console.Error, !Console.IsErrorRedirected);

    /// <summary>Prints a line of a result, on stdout.</summary>
    public static void Print(string line) => Console.WriteLine(PrintedText.Line(line));

    /// <summary>Starts a system without a network.</summary>
    public ActorSystem StartOffline() => Start(CommandSetup.Offline(Akka));

    /// <summary>
    /// Starts a client of each group of a type, also of one whose node the service would run. So it needs neither the
    /// node's port nor its data folder.
    /// </summary>
    public ActorSystem StartClients(Type type)
    {
        var system = Start(CommandSetup.Client(Akka));
        foreach (var group in Declare(type))
            group.Started(group.Declaration?.Connect(system) ?? group.Start!(system, ResolverOf(system)));
        return system;
    }

    /// <summary>Starts the groups of a type as the service would, with its nodes at their own address.</summary>
    /// <returns>The names of the groups that have a node here. If there are none, nothing was started.</returns>
    public IReadOnlyList<string> StartNodes(Type type)
    {
        List<string> names = [.. GroupStarts.DeclaredNodes(Akka).Where(group => group.Type == type)
            .Select(group => group.Declaration!.Group.Value)];
        if (names.Count == 0) return names;
        GroupStarts.Validate(Akka, services);
        var system = Start(CommandSetup.Node(Akka));
        foreach (var group in Declare(type)) group.Started(group.Start!(system, ResolverOf(system)));
        return names;
    }

    /// <summary>Stops as the host would, so that leaders hand over and clients close their sessions.</summary>
    public Task Stop() => _system is null ? Task.CompletedTask
        : CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance);

    static IDependencyResolver ResolverOf(ActorSystem system) => DependencyResolver.For(system).Resolver;

    List<DeclaredGroup> Declare(Type type)
    {
        var groups = GroupStarts.DeclaredGroups(Akka).FindAll(group => group.Type == type);
        services.GetRequiredService<HostedGroups>().Declare(groups);
        return groups;
    }

    // Only the factory of Akka.Hosting knows the serializers that the service has added in code.
    ActorSystem Start(BootstrapSetup setup)
    {
        CommandSetup.Use(Akka, setup);
        _system = services.GetRequiredService<ActorSystem>();
        if (_system.Settings.Setup.Get<BootstrapSetup>().Value == setup) return _system;
        // The application has asked for its system before the host's start, and got that of CommandSetup.Inert.
        var factory = registrations.Last(one => one.ServiceType == typeof(ActorSystem)).ImplementationFactory!;
        return _system = (ActorSystem)factory(services);
    }
}
