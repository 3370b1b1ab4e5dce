using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Archive;
using AkkaRaft.Hosting.Backups;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Stopping;
using AkkaRaft.Settings;
using AkkaRaft.Transport;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>One call of <c>WithRaft</c>: merges the node's options and HOCON, and starts the node.</summary>
internal sealed class NodeDeclaration
{
    readonly AkkaConfigurationBuilder _akka;
    readonly OptionSource _options;
    readonly IReadOnlyList<string> _remotingErrors;

    string? _developmentFolder;

    /// <summary>Records the options, and adds the node's address to the ActorSystem's settings.</summary>
    public NodeDeclaration(AkkaConfigurationBuilder akka, OptionSource options)
    {
        (_akka, _options) = (akka, options);
        Group = CurrentSettings.GroupId;
        _remotingErrors = RemotingDefaults.AddOptions(akka, options, CurrentSettings);
    }

    public GroupId Group { get; }

    /// <summary>Null without a log archive, and until the node has started.</summary>
    public LogArchiver? Archiver { get; private set; }

    /// <summary>The option <c>Backup:Folder</c>; null if it is not set.</summary>
    public string? BackupLocation => _options.ValuesOf(OptionScope.Host).GetString(BackupSchedule.FolderKey, null);

    /// <summary>The settings that the application has configured so far.</summary>
    public RaftSettings CurrentSettings => RaftSettings.Create(RemotingDefaults.HoconOf(_akka), GroupOfOptions,
        new GivenSettings(_options.Values, ImmutableDictionary<string, string>.Empty));

    string? GroupOfOptions => _options.Values.GetString(SettingKeys.GroupId, null);

    /// <summary>Defaults to a single node. Runs after all configuration, before the ActorSystem exists.</summary>
    public void UseDevelopment(IHostEnvironment environment)
    {
        if (!SingleNode.IsWanted(CurrentSettings)) return;
        _developmentFolder = environment.ContentRootPath;
        if (_remotingErrors.Count == 0) RemotingDefaults.AddOptions(_akka, _options, SingleNode.At(CurrentSettings));
    }

    /// <exception cref="RaftSettingsException">Lists all errors.</exception>
    public void Validate(Config hocon, Func<Type, object?> services) => Read(hocon, null, SingleNode.Address, services);

    public HostedGroup Start(ActorSystem system, IDependencyResolver resolver, Props machine, Type type)
    {
        (resolver.GetService(typeof(InMemoryRaft)) as InMemoryRaft)?.CheckApplied(system);
        var own = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        if (_developmentFolder is not null && (own.Host == "0.0.0.0" || ClientAddress.Is(own.Host)))
            throw new RaftSettingsException($"Group \"{Group}\" cannot run as a single node. Nothing was started.",
                [$"{_options.PathOf(OptionKeys.Host)} is required, such as 127.0.0.1: the ActorSystem was made before "
                    + "the host's start, without an address."]);
        var (settings, backups) = Read(system.Settings.Config, system.Name, $"{own.Host}:{own.Port}",
            resolver.GetService);
        var services = resolver.GetService<IServiceProvider>();
        var group = Raft.Get(system).StartWith(machine, settings,
            InjectedOutboxHandlers.In(services, ActorOutbox.AllOf(_akka), settings.OutboxTimeout),
            backups?.ArchiveBytes ?? 0, services, DeclaredProjection.SourcesOf(_akka, type, system));
        var log = Logging.GetLogger(system, typeof(Raft));
        if (_developmentFolder is not null)
            log.Warning("{0}", $"Group \"{Group}\" has no members in its settings, so the Development environment runs "
                + $"it as a single node at {settings.Self!.Address}"
                + (settings.JournalPluginId.Length == 0 ? $", with its data in {Path.GetFullPath(settings.DataDir)}"
                    : "")
                + $". Nothing is replicated. For a cluster, set {settings.PathOf(SettingKeys.Members)}.");
        if (resolver.GetService(typeof(NodeFailures)) is NodeFailures failures) _ = failures.Watch(group);
        var schedule = backups is null ? null : new ScheduledBackups(group, backups, RaftSetup.Of(system), log);
        (Archiver, group.Backups) = (schedule?.Archiver, schedule?.Run() ?? Task.CompletedTask);
        return new HostedGroup(Group, group.Client, group);
    }

    /// <summary>Starts a client of the group in place of the node, which may be running in another process.</summary>
    /// <remarks>It needs no node id or data folder, which a deployment may give only to the running service.</remarks>
    public HostedGroup Connect(ActorSystem system)
    {
        var (settings, address) = (CurrentSettings, RemotingDefaults.AddressIn(RemotingDefaults.HoconOf(_akka)));
        if (_developmentFolder is { } folder)
            settings = SingleNode.ForDevelopment(settings, system.Name, address, folder);
        GroupStarts.Refuse($"The client of group \"{Group}\" refuses to start:", _options.Errors, _remotingErrors);
        var own = RaftClientSettings.OfNode(system, settings, settings.Self?.Address ?? address);
        var client = RaftClient.CreateShared(system, own.WithContactPoints(
            [.. own.ContactPoints.Where(node => node.Id.Value is not null && RaftMember.IsAddress(node.Address))]));
        return new HostedGroup(Group, client, null);
    }

    // Merges and validates the settings. The name is the ActorSystem's, and null until that exists.
    (RaftSettings, BackupPlan?) Read(Config system, string? name, string address, Func<Type, object?> services)
    {
        var byHocon = RaftSettings.Create(system, GroupOfOptions, null);
        var hocon = new HoconSource(RemotingDefaults.HoconOf(_akka), $"akka.raft.groups.\"{byHocon.GroupId}\"",
            "akka.raft");
        var settings = RaftSettings.Create(system, GroupOfOptions, hocon.With(_options));
        List<string> errors = [.. _options.Errors, .. hocon.Contradictions(_options, byHocon, settings)];
        settings = WithRequestTimeout(settings, errors);
        if (services(typeof(InMemoryRaft)) is not null)
            return (Checked(SingleNode.InMemory(settings, name ?? "any", address), errors), null);

        if (services(typeof(IHostEnvironment)) is IHostEnvironment environment && environment.IsDevelopment()
            && settings.Get(SettingKeys.RehearseAfter) is null)
            settings = settings.With(SettingKeys.RehearseAfter, Timeout.InfiniteTimeSpan);
        if (_developmentFolder is { } folder)
            settings = SingleNode.ForDevelopment(settings, name ?? "any", address, folder);
        errors.AddRange(_remotingErrors);
        // Only now, because the application may configure Akka.Remote after it has declared the node.
        if (settings.Join && _remotingErrors.Count == 0 && RemotingDefaults.AdvertisesNoHost(system))
            errors.Add($"{_options.PathOf(OptionKeys.Host)} is required: with {settings.PathOf(SettingKeys.Join)}, the "
                + $"node cannot take its address from {settings.PathOf(SettingKeys.Members)}. Set it and "
                + $"{_options.PathOf(OptionKeys.Port)} to the address at which the other members reach this node.");
        if (name is not null && _options.ValuesOf(OptionScope.Host).GetString(OptionKeys.SystemName, name) is var given
            && given != name)
            errors.Add($"{_options.PathOf(OptionKeys.SystemName)} = {given}: AddAkka calls the system \"{name}\".");
        var backups = BackupSchedule.Read(_options, settings, services, errors);
        return (Checked(settings, errors), backups);
    }

    RaftSettings WithRequestTimeout(RaftSettings settings, List<string> errors)
    {
        var (values, name) = (_options.ValuesOf(OptionScope.Host), _options.PathOf(OptionKeys.RequestTimeout));
        if (!values.HasPath(OptionKeys.RequestTimeout)) return settings;
        var client = RaftClientSettings.OfSystem(Config.Empty,
            new GivenSettings(values, new Dictionary<string, string> { [OptionKeys.RequestTimeout] = name }));
        errors.AddRange(client.Errors().Where(error => error.StartsWith(name, StringComparison.Ordinal)));
        return settings.WithInternal(old => old with { RequestTimeout = client.RequestTimeout });
    }

    static RaftSettings Checked(RaftSettings settings, List<string> errors)
    {
        GroupStarts.Refuse(settings.Refusal, errors, settings.Errors());
        return settings;
    }
}
