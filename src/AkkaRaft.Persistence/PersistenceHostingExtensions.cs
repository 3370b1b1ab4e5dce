using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using AkkaRaft.Hosting;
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
