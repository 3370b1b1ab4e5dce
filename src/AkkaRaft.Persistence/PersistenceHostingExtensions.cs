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
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="section">Has the names of <see cref="RaftOptions"/>.</param>
    /// <param name="journal">Adds event adapters.</param>
    /// <param name="isDefaultPlugin">Whether actors that name no plug-in use these.</param>
    public static AkkaConfigurationBuilder WithRaftPersistence(this AkkaConfigurationBuilder akka,
        IConfigurationSection section, Action<AkkaPersistenceJournalBuilder>? journal = null,
        bool isDefaultPlugin = true)
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(section);
        var group = section[nameof(RaftOptions.GroupId)] ?? GroupDefaults.Group;
        return akka.BeforeNode(group, option => section[option]).WithRaft<PersistenceMachine>(section, group)
            .WithPlugins(journal, isDefaultPlugin);
    }

    /// <inheritdoc cref="WithRaftPersistence(AkkaConfigurationBuilder, IConfigurationSection,
    ///   Action{AkkaPersistenceJournalBuilder}, bool)" path="/summary" />
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="configure">Sets what HOCON leaves out.</param>
    /// <param name="journal">Adds event adapters.</param>
    /// <param name="isDefaultPlugin">Whether actors that name no plug-in use these.</param>
    public static AkkaConfigurationBuilder WithRaftPersistence(this AkkaConfigurationBuilder akka,
        Action<RaftOptions>? configure = null, Action<AkkaPersistenceJournalBuilder>? journal = null,
        bool isDefaultPlugin = true) => akka.WithRaft<PersistenceMachine>(options =>
    {
        configure?.Invoke(options);
        akka.BeforeNode(options.GroupId ??= GroupDefaults.Group,
            option => typeof(RaftOptions).GetProperty(option)!.GetValue(options)?.ToString());
    }).WithPlugins(journal, isDefaultPlugin);

    /// <summary>The same plug-ins for a process that holds no replica, and connects to the group's nodes.</summary>
    /// <param name="akka">The builder of <c>AddAkka</c>. Call <c>WithClustering</c> first.</param>
    /// <param name="section">Has the names of <see cref="RaftClientOptions"/>.</param>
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
        return akka.WithRaftClient<PersistenceMachine>(withDefaults).WithPlugins(journal, isDefaultPlugin);
    }

    static AkkaConfigurationBuilder BeforeNode(this AkkaConfigurationBuilder akka, string group,
        Func<string, string?> option) => akka
        .AddHocon(GroupDefaults.ForNode(group, name => option(name) is not null), HoconAddMode.Append)
        .WithActors((system, _) => GroupStart.CheckStorage(system, RaftSettings.Create(system, group),
            option(nameof(RaftOptions.JournalPluginId)), option(nameof(RaftOptions.SnapshotPluginId))));

    static AkkaConfigurationBuilder WithPlugins(this AkkaConfigurationBuilder akka,
        Action<AkkaPersistenceJournalBuilder>? journal, bool isDefault)
    {
        var named = DefaultPlugins.NamedIn(akka.Configuration.GetOrElse(Config.Empty));
        return akka.AddHocon($"{RaftPersistence.ConfigPath}.mode = host", HoconAddMode.Prepend)
            .AddHocon(RaftPersistence.PluginConfig(), HoconAddMode.Append)
            .WithJournal(new RaftJournalOptions(isDefault),
                builder => (journal ?? (_ => { }))(builder.WithHealthCheck()))
            .WithSnapshot(new RaftSnapshotOptions(isDefault), builder => builder.WithHealthCheck())
            // So that wrong settings fail the host's start, and not the first actor.
            .WithActors(async (system, _) =>
            {
                if (isDefault) DefaultPlugins.RequireOurs(named, system.Settings.Config);
                GroupStart.Check((await RaftPersistence.Get(system).Link.Client(CancellationToken.None).NoContext())
                    .Settings);
            });
    }
}
