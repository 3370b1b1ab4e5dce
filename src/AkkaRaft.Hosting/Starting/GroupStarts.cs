using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using AkkaRaft.Hosting.Backups;
using AkkaRaft.Hosting.Commands;
using AkkaRaft.Hosting.Health;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Starts the groups that <c>WithRaft</c> and <c>WithRaftClient</c> declare, with the ActorSystem.</summary>
internal static class GroupStarts
{
    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredGroup>> Declared = [];

    public static AkkaConfigurationBuilder AddNode<TMachine>(AkkaConfigurationBuilder akka, OptionSource options)
        where TMachine : RaftStateMachine
    {
        var node = new NodeDeclaration(akka, options);
        var declared = new DeclaredGroup(typeof(TMachine), node.Validate) { Declaration = node, Options = options };
        NodeChecks.Add(akka, node.Group.Value, declared, Declared.GetOrCreateValue(akka));
        if (BackupSchedule.HasArchive(options)) NodeChecks.AddArchive(akka, declared);
        // The resolver creates a new state machine each time the node restarts it.
        return Add(akka, declared,
            (system, resolver) => node.Start(system, resolver, resolver.Props<TMachine>(), typeof(TMachine)));
    }

    public static AkkaConfigurationBuilder AddClient<T>(AkkaConfigurationBuilder akka, OptionSource options)
    {
        var remoting = RemotingDefaults.AddOptions(akka, options, null);
        var declared = new DeclaredGroup(typeof(T), (config, _) => ClientSettings(config)) { Options = options };
        return Add(akka, declared, (system, _) =>
        {
            var client = RaftClient.CreateShared(system, ClientSettings(system.Settings.Config));
            return new HostedGroup(client.Settings.GroupId, client, null);
        });

        RaftClientSettings ClientSettings(Config system)
        {
            var hocon = new HoconSource(RemotingDefaults.HoconOf(akka), "akka.raft.client");
            var settings = RaftClientSettings.OfSystem(system, hocon.With(options));
            Refuse("The client refuses to start:", options.Errors, remoting,
                hocon.Contradictions(options, RaftClientSettings.OfSystem(system, null), settings), settings.Errors());
            return settings;
        }
    }

    /// <summary>The groups with a node in this process, when all have started.</summary>
    public static async Task<IReadOnlyList<RaftGroup>> NodesOf(AkkaConfigurationBuilder akka)
    {
        var all = await Task.WhenAll(Declared.GetOrCreateValue(akka).Select(declared => declared.WhenStarted))
            .NoContext();
        return [.. all.Select(group => group.Node).OfType<RaftGroup>()];
    }

    /// <summary>The groups of which this process is a node or a client.</summary>
    public static List<DeclaredGroup> DeclaredGroups(AkkaConfigurationBuilder akka) =>
        [.. Declared.GetOrCreateValue(akka)];

    /// <summary>The groups that have a node in this process.</summary>
    public static List<DeclaredGroup> DeclaredNodes(AkkaConfigurationBuilder akka) =>
        Declared.GetOrCreateValue(akka).FindAll(declared => declared.Declaration is not null);

    /// <summary>Runs each node without settings as a single-node cluster.</summary>
    public static void UseDevelopment(AkkaConfigurationBuilder akka, IHostEnvironment environment)
    {
        foreach (var declared in Declared.GetOrCreateValue(akka)) declared.Declaration?.UseDevelopment(environment);
    }

    /// <summary>Checks the settings of all groups without an ActorSystem, which would open its port.</summary>
    /// <exception cref="RaftSettingsException">Lists the errors of the first group that has any.</exception>
    public static void Validate(AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        foreach (var declared in Declared.GetOrCreateValue(akka))
            declared.Validate(RemotingDefaults.HoconOf(akka), services.GetService);
        Refuse("The process refuses to start:", SharedNames(DeclaredNodes(akka)));
        foreach (var declared in DeclaredNodes(akka))
            services.GetService<ScopedConstructorCheck>()?.Run(declared.Type);
        if (Declared.GetOrCreateValue(akka) is [{ Options: { } options }, ..]) ProcessCheck.Run(akka, options);
    }

    // Otherwise the first node would start, and might create the group's data with the wrong state machine.
    static IEnumerable<string> SharedNames(List<DeclaredGroup> nodes) =>
        from node in nodes
        group node by node.Declaration!.Group into same
        where same.Count() > 1
        select $"{string.Join(" and ", same.Select(node => $"WithRaft<{node.Type.Name}>"))} start the same group, "
            + $"\"{same.Key}\". Give the group that is new a name of its own, in "
            + $"{string.Join(" or ", same.Select(node => node.Options!.PathOf(SettingKeys.GroupId)).Distinct())}.";

    static AkkaConfigurationBuilder Add(AkkaConfigurationBuilder akka, DeclaredGroup declared,
        Func<ActorSystem, IDependencyResolver, HostedGroup> start)
    {
        var all = Declared.GetOrCreateValue(akka);
        if (all.Count == 0)
        {
            RemotingDefaults.Add(akka);
            TlsCheck.Add(akka);
            if (ServiceCommandLine.Arguments is not null) CommandSetup.Use(akka, CommandSetup.Inert);
        }

        declared.Start = start;
        all.Add(declared);
        return akka.WithActors((system, registry, resolver) =>
        {
            if (ServiceCommandLine.Arguments is not null)
                throw new InvalidOperationException("The command line of AkkaRaft needs services.AddRaft(). No node "
                    + "was started.");
            // An application that uses only Raft.Get(system) need not call AddRaft.
            if (resolver.GetService(typeof(HostedGroups)) is HostedGroups groups) groups.Declare([.. all]);
            if (all[0] == declared) RemotingDefaults.Check(system);
            var group = start(system, resolver);
            // With several groups, the type would not say which one is meant. And if a client is identified by one of
            // the application's own actors, the application probably registers that actor under this key.
            var isOwnActor = declared.Type.IsAssignableTo(typeof(ActorBase))
                && !declared.Type.IsAssignableTo(typeof(RaftStateMachine));
            if (!isOwnActor && all.Count(other => other.Type == declared.Type) == 1)
                registry.TryRegister(declared.Type, group.Client.ActorRef);
            declared.Started(group);
        });
    }

    public static void Refuse(string refusal, params IEnumerable<IEnumerable<string>> errors)
    {
        if (errors.SelectMany(some => some).ToList() is { Count: > 0 } all)
            throw new RaftSettingsException($"{refusal} {all.Count} of its settings cannot be used. Nothing was "
                + "started.", all);
    }
}
