using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Akka.Persistence.Query;
using AkkaRaft.Hosting;
using AkkaRaft.Hosting.Commands;
using AkkaRaft.Persistence.Commands;
using AkkaRaft.Persistence.Setup;
using Microsoft.Extensions.Configuration;

namespace AkkaRaft.Persistence;

/// <summary>Akka.Persistence on a Raft group, in an application with Akka.Hosting and <c>AddRaft</c>.</summary>
public static class PersistenceHostingExtensions
{
    /// <summary>
    /// Runs this process's node of the persistence group, and adds the journal, the snapshot store, the read journal
    /// and their health checks. The default <c>GroupId</c> is "persistence".
    /// </summary>
    /// <remarks>For a journal of several groups, call this or <see cref="WithRaftPersistenceClient"/> once for each
    /// group. Give each section its own <c>GroupId</c>, and a range of <c>Slices</c> such as "0-511".</remarks>
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="section">Has the names of <see cref="RaftOptions"/>, and <c>Slices</c>.</param>
    /// <param name="journal">Adds event adapters.</param>
    /// <param name="isDefaultPlugin">Whether actors that name no plug-in use these.</param>
    public static AkkaConfigurationBuilder WithRaftPersistence(this AkkaConfigurationBuilder akka,
        IConfigurationSection section, Action<AkkaPersistenceJournalBuilder>? journal = null,
        bool isDefaultPlugin = true)
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(section);
        var group = section[nameof(RaftOptions.GroupId)] ?? GroupDefaults.Group;
        return akka.BeforeNode(group, option => section[option])
            .WithRaft<PersistenceMachine>(HostedJournal.WithoutSlices(section), group)
            .WithPlugins(group, section, journal, isDefaultPlugin);
    }

    /// <inheritdoc cref="WithRaftPersistence(AkkaConfigurationBuilder, IConfigurationSection,
    ///   Action{AkkaPersistenceJournalBuilder}, bool)" path="/summary" />
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="configure">Sets what HOCON leaves out.</param>
    /// <param name="journal">Adds event adapters.</param>
    /// <param name="isDefaultPlugin">Whether actors that name no plug-in use these.</param>
    public static AkkaConfigurationBuilder WithRaftPersistence(this AkkaConfigurationBuilder akka,
        Action<RaftOptions>? configure = null, Action<AkkaPersistenceJournalBuilder>? journal = null,
        bool isDefaultPlugin = true)
    {
        var group = GroupDefaults.Group;
        akka.WithRaft<PersistenceMachine>(options =>
        {
            configure?.Invoke(options);
            akka.BeforeNode(group = options.GroupId ??= group,
                option => typeof(RaftOptions).GetProperty(option)!.GetValue(options)?.ToString());
        });
        return akka.WithPlugins(group, null, journal, isDefaultPlugin);
    }

    /// <summary>The same plug-ins for a process that holds no replica, and connects to the group's nodes.</summary>
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="section">Has the names of <see cref="RaftClientOptions"/>, and <c>Slices</c>.</param>
    /// <param name="journal">Adds event adapters.</param>
    /// <param name="isDefaultPlugin">Whether actors that name no plug-in use these.</param>
    public static AkkaConfigurationBuilder WithRaftPersistenceClient(this AkkaConfigurationBuilder akka,
        IConfigurationSection section, Action<AkkaPersistenceJournalBuilder>? journal = null,
        bool isDefaultPlugin = true)
    {
        ArgumentNullException.ThrowIfNull(section);
        var withDefaults = new ConfigurationBuilder().AddInMemoryCollection(
            [
                new($"{section.Path}:{nameof(RaftClientOptions.GroupId)}", GroupDefaults.Group),
                new($"{section.Path}:{nameof(RaftClientOptions.MaxPayloadSize)}", $"{GroupDefaults.MaxPayloadSize}"),
            ]).AddInMemoryCollection(section.AsEnumerable()).Build().GetSection(section.Path);
        return akka.WithRaftClient<PersistenceMachine>(HostedJournal.WithoutSlices(withDefaults)).WithPlugins(
            section[nameof(RaftClientOptions.GroupId)] ?? GroupDefaults.Group, section, journal, isDefaultPlugin);
    }

    /// <summary>
    /// Turns each event with a tag into a command, which the group of <typeparamref name="TMachine"/> applies exactly
    /// once (docs/projections.md). It reads every group of the journal, and keeps the order within each.
    /// </summary>
    /// <typeparam name="TMachine">The type that <c>WithRaft</c> is called with.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="name">The name under which the offsets are stored. A new one reads all events again.</param>
    /// <param name="tag">The tag of the events.</param>
    /// <param name="command">Makes an event's command; null ignores the event. It may run more than once.</param>
    /// <exception cref="ArgumentException">The tag or the name is empty, or the name is declared already.</exception>
    public static AkkaConfigurationBuilder WithRaftProjection<TMachine>(this AkkaConfigurationBuilder akka, string name,
        string tag, Func<EventEnvelope, object?> command) where TMachine : TransactionalStateMachine
    {
        ArgumentException.ThrowIfNullOrEmpty(tag);
        return akka.WithRaftProjection<TMachine>(name, GroupsOf, (system, group, offset) =>
            system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier).InGroup(group).EventsByTag(tag, offset),
            command);

        // From the settings, because the extension would wait for the groups, which may start after this one.
        IEnumerable<string> GroupsOf(ActorSystem system) => system.Settings.Config.HasPath(RaftPersistence.ConfigPath)
            ? DeclaredGroup.ReadAll(system.Settings.Config).Select(group => group.Name)
            : throw new InvalidOperationException($"The projection \"{name}\" reads a tag of the Raft journal, which "
                + "this process lacks. The host stops. Call WithRaftPersistence, or give the projection a query.");
    }

    static AkkaConfigurationBuilder BeforeNode(this AkkaConfigurationBuilder akka, string group,
        Func<string, string?> option) => akka
        .AddHocon(GroupDefaults.ForNode(group, name => option(name) is not null), HoconAddMode.Append)
        .WithActors((system, _) => GroupStart.CheckStorage(system, RaftSettings.Create(system, group),
            option(nameof(RaftOptions.JournalPluginId)), option(nameof(RaftOptions.SnapshotPluginId))));

    static AkkaConfigurationBuilder WithPlugins(this AkkaConfigurationBuilder akka, string group,
        IConfigurationSection? section, Action<AkkaPersistenceJournalBuilder>? journal, bool isDefault)
    {
        var named = DefaultPlugins.NamedIn(akka.Configuration.GetOrElse(Config.Empty));
        var hosted = HostedJournal.Add(akka, group is "" ? GroupDefaults.Group : group, section);
        // The groups share the plug-ins, whose health checks cover them all.
        var isFirst = hosted.Count == 1;
        if (isFirst) ServiceCommandLine.Add(akka, JournalCommand.Create);
        return akka.AddHocon(RaftPersistence.PluginConfig(), HoconAddMode.Append)
            .WithJournal(new RaftJournalOptions(isDefault),
                builder => (journal ?? (_ => { }))(isFirst ? builder.WithHealthCheck() : builder))
            .WithSnapshot(new RaftSnapshotOptions(isDefault), isFirst ? builder => builder.WithHealthCheck() : null)
            // So that wrong settings fail the host's start, and not the first actor.
            .WithActors(async (system, _) =>
            {
                if (isDefault) DefaultPlugins.RequireOurs(named, system.Settings.Config);
                var shared = RaftPersistence.Get(system);
                hosted.RequireAll(shared.Groups);
                // Only this call's group: those of later calls have not started yet.
                var own = shared.All.Count == 1 ? shared.All[0] : shared.Named(group);
                await own.Link.Client(CancellationToken.None).NoContext();
            });
    }
}
