using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using AkkaRaft.Hosting.Health;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Stopping;
using AkkaRaft.Settings;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Starts the groups that <c>WithRaft</c> and <c>WithRaftClient</c> declare, with the ActorSystem.</summary>
internal static class GroupStarts
{
    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredGroup>> Declared = [];

    public static AkkaConfigurationBuilder AddNode<TMachine>(AkkaConfigurationBuilder akka, OptionSource options)
        where TMachine : RaftStateMachine
    {
        RemotingDefaults.AddAddress(akka, options);
        var declared = new DeclaredGroup(typeof(TMachine), config => NodeSettings(config, akka, options));
        NodeChecks.Add(akka, NameOf(akka, options), declared);
        return Add(akka, declared, (system, resolver) =>
        {
            // Made anew by the resolver whenever the node starts its state machine again.
            var group = Raft.Get(system)
                .Start(resolver.Props<TMachine>(), NodeSettings(system.Settings.Config, akka, options));
            if (resolver.GetService(typeof(NodeFailures)) is NodeFailures failures) _ = failures.Watch(group);
            return new HostedGroup(group.Settings.GroupId, group.Client, group);
        });
    }

    public static AkkaConfigurationBuilder AddClient<T>(AkkaConfigurationBuilder akka, OptionSource options) =>
        Add(akka, new DeclaredGroup(typeof(T), config => ClientSettings(config, akka, options)), (system, _) =>
        {
            var client = RaftClient.CreateShared(system, ClientSettings(system.Settings.Config, akka, options));
            return new HostedGroup(client.Settings.GroupId, client, null);
        });

    /// <summary>The groups with a node in this process, when all have started.</summary>
    public static async Task<IReadOnlyList<RaftGroup>> NodesOf(AkkaConfigurationBuilder akka)
    {
        var all = await Task.WhenAll(Declared.GetOrCreateValue(akka).Select(declared => declared.WhenStarted));
        return [.. all.Select(group => group.Node).OfType<RaftGroup>()];
    }

    /// <summary>Checks the settings of all groups without an ActorSystem, which would open its port.</summary>
    /// <exception cref="RaftSettingsException">Lists the errors of the first group that has any.</exception>
    public static void Validate(AkkaConfigurationBuilder akka)
    {
        foreach (var declared in Declared.GetOrCreateValue(akka)) declared.Validate(RemotingDefaults.HoconOf(akka));
    }

    static AkkaConfigurationBuilder Add(AkkaConfigurationBuilder akka, DeclaredGroup declared,
        Func<ActorSystem, IDependencyResolver, HostedGroup> start)
    {
        var all = Declared.GetOrCreateValue(akka);
        if (all.Count == 0) RemotingDefaults.Add(akka);
        all.Add(declared);
        return akka.WithActors((system, _, resolver) =>
        {
            // Whoever uses Raft.Get(system) alone needs no AddRaft.
            if (resolver.GetService(typeof(HostedGroups)) is HostedGroups groups) groups.Declare([.. all]);
            if (all[0] == declared) RemotingDefaults.Check(system);
            declared.Started(start(system, resolver));
        });
    }

    static string NameOf(AkkaConfigurationBuilder akka, OptionSource options) =>
        options.Values.GetString(SettingKeys.GroupId, null)
        ?? RemotingDefaults.HoconOf(akka).GetString($"akka.raft.{SettingKeys.GroupId}", "default");

    static RaftSettings NodeSettings(Config system, AkkaConfigurationBuilder akka, OptionSource options)
    {
        var group = options.Values.GetString(SettingKeys.GroupId, null);
        var byHocon = RaftSettings.Create(system, group, null);
        var hocon = new HoconSource(RemotingDefaults.HoconOf(akka), $"akka.raft.groups.\"{byHocon.GroupId}\"",
            "akka.raft");
        var settings = RaftSettings.Create(system, group, hocon.With(options));
        Refuse(settings.Refusal, options.Errors, hocon.Contradictions(options, byHocon, settings), settings.Errors());
        return settings;
    }

    static RaftClientSettings ClientSettings(Config system, AkkaConfigurationBuilder akka, OptionSource options)
    {
        var hocon = new HoconSource(RemotingDefaults.HoconOf(akka), "akka.raft.client");
        var settings = RaftClientSettings.OfSystem(system, hocon.With(options));
        Refuse("The client refuses to start:", options.Errors,
            hocon.Contradictions(options, RaftClientSettings.OfSystem(system, null), settings), settings.Errors());
        return settings;
    }

    static void Refuse(string refusal, params IEnumerable<IEnumerable<string>> errors)
    {
        if (errors.SelectMany(some => some).ToList() is { Count: > 0 } all)
            throw new RaftSettingsException($"{refusal} {all.Count} of its settings cannot be used. Nothing was "
                + "started.", all);
    }
}
