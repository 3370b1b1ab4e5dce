using System.CommandLine;
using System.CommandLine.Parsing;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>The parsed options of a command that connects to a running group.</summary>
/// <param name="Peers">The nodes.</param>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Timeout">The timeout of each operation.</param>
/// <param name="Log">The log level.</param>
public sealed record ClientOptions(IReadOnlyList<RaftMember> Peers, ClusterId Cluster, TimeSpan Timeout, LogLevel Log)
{
    /// <summary>The file of <c>--config</c>, or null. Command-line options override it.</summary>
    public FileInfo? ConfigFile { get; init; }

    /// <summary>The group; null for the default one.</summary>
    public GroupId? Group { get; init; }

    /// <summary>The name of the nodes' ActorSystem; null for the program's name.</summary>
    public string? SystemName { get; init; }

    /// <summary>The size limit of a request that is sent in fragments; 0 disables fragments.</summary>
    internal int MaxPayloadSize { get; init; }

    /// <summary>Whether the command line names no group, so that a command that can covers all of them.</summary>
    internal bool CoversAllGroups { get; init; }
}

/// <summary>Defines the options of all client commands, and reads them as <see cref="ClientOptions"/>.</summary>
public sealed class ClientOptionSet
{
    readonly OperatorProgram _app;
    readonly TimeSpan _defaultTimeout;
    readonly Option<IReadOnlyList<RaftMember>> _peers;
    readonly Option<ClusterId> _cluster;
    readonly Option<GroupId?> _group;
    readonly Option<string?> _system = CommonOptions.SystemName();
    readonly Option<FileInfo> _config;
    readonly Option<LogLevel> _log = CommonOptions.Log(LogLevel.WarningLevel);

    /// <summary>Creates the options.</summary>
    /// <param name="app">The program.</param>
    /// <param name="timeout">The default timeout of an operation; null for 5 s.</param>
    public ClientOptionSet(OperatorProgram app, TimeSpan? timeout = null)
    {
        ArgumentNullException.ThrowIfNull(app);
        _app = app;
        _defaultTimeout = timeout ?? TimeSpan.FromSeconds(5);
        var peers = app.Peers?.Description
            ?? (app.ServesAnyGroup
                ? "akka.raft.client.contact-points of --config, else akka.raft.members"
                    + (app.Defaults.IsEmpty ? "" : $", else {app.Defaults.GetStringList("members")[0]}")
                : "1,2,3 on this machine");
        _peers = new Option<IReadOnlyList<RaftMember>>("--peers")
        {
            Description = "The node addresses, exactly as in the nodes' member lists: 1=host:port,2=host:port,... "
                + $"[default: {peers}]",
            HelpName = "LIST",
            CustomParser = Parsed.As(text => PeerList.Parse([text], app.BasePort)),
        };
        _cluster = CommonOptions.Cluster(app);
        _group = CommonOptions.Group(app.Defaults.GetString("group", "default"));
        Timeout = new Option<TimeSpan>("--timeout")
        {
            Description = "The timeout of an operation, such as 500ms or 20s. [default: "
                + $"{_defaultTimeout.TotalSeconds}s]",
            HelpName = "TIME",
            CustomParser = Parsed.As(DurationText.Parse),
        };
        _config = ConfigFile.Option(app.ServesAnyGroup
            ? "The HOCON file or appsettings.json of one of the application's nodes or clients. It supplies the secret "
                + "or the certificates, and anything not set by an option. [default without --cluster: "
                + "./appsettings.json and the environment]"
            : "A HOCON file with client settings, such as hocon/tls.conf. A secret goes into AKKARAFT_SECRET.");
    }

    /// <summary>The <c>--timeout</c> option, exposed for a command that gives it another meaning.</summary>
    internal Option<TimeSpan> Timeout { get; }

    /// <summary>The <c>--group</c> option, which a command also needs for a folder.</summary>
    internal Option<GroupId?> Group => _group;

    /// <summary>The group without <c>--group</c>, if the settings name none but the default one.</summary>
    internal GroupId? UsualGroup { get; init; }

    /// <summary>Options whose help says that the command covers all groups by default.</summary>
    internal static ClientOptionSet ForAllGroups(OperatorProgram app, TimeSpan timeout) =>
        new(app, timeout)
        {
            Group = { Description = "Only this Raft group. [default: all groups that the nodes run]" },
        };

    /// <summary>Whether the command line has <c>--peers</c>.</summary>
    internal bool NamesPeers(CommandResult result) => result.GetResult(_peers) is not null;

    /// <summary>The value of <c>--cluster</c>; null if it is not given.</summary>
    internal string? NamedCluster(CommandResult result) => result.GetResult(_cluster)?.Tokens is [var name]
        ? name.Value
        : null;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="asksNobody">Whether a call needs no cluster; null if all calls need one.</param>
    public void AddTo(Command command, Predicate<CommandResult>? asksNobody = null)
    {
        ArgumentNullException.ThrowIfNull(command);
        command.Add(_peers);
        command.Add(_cluster);
        if (_app.ServesAnyGroup)
        {
            command.Add(_group);
            command.Add(_system);
            command.Validators.Add(result =>
            {
                if (!_app.Defaults.IsEmpty || asksNobody?.Invoke(result) == true) return;
                ApplicationFile.Complete(result, FileOf(result), given => FindMissing(result, given));
            });
        }

        command.Add(Timeout);
        command.Add(_config);
        command.Add(_log);
    }

    /// <summary>Reads the options.</summary>
    public ClientOptions Read(ParseResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        var file = FileOf(result.CommandResult);
        var (timeout, log) = (result.Or(Timeout, _defaultTimeout), result.Or(_log, LogLevel.WarningLevel));
        if (!_app.ServesAnyGroup)
        {
            var peers = result.GetResult(_peers) is not null ? result.GetRequiredValue(_peers)
                : _app.Peers?.Read(result) ?? PeerList.Default(_app.BasePort);
            return new(peers, result.Or(_cluster, ClusterId.Parse(_app.Name)), timeout, log) { ConfigFile = file };
        }

        var given = ApplicationFile.Client(file, _app.Defaults);
        var cluster = result.Or(_cluster, given.ClusterId);
        return new ClientOptions(result.Or(_peers, given.ContactPoints), cluster, timeout, log)
        {
            ConfigFile = file,
            Group = result.GetValue(_group)
                ?? (given.GroupId == RaftClientSettings.Default.GroupId ? UsualGroup : null) ?? given.GroupId,
            SystemName = result.GetValue(_system) ?? (given.SystemName.Length > 0 ? given.SystemName : cluster.Value),
            MaxPayloadSize = given.MaxPayloadSize,
            CoversAllGroups = result.GetValue(_group) is null,
        };
    }

    FileInfo? FileOf(CommandResult result) =>
        ApplicationFile.Of(result.GetValue(_config), !_app.ServesAnyGroup || result.GetResult(_cluster) is not null);

    string? FindMissing(CommandResult result, RaftClientSettings given) =>
        ApplicationFile.WhichCluster(result.GetResult(_cluster) is not null, given)
        ?? (result.GetResult(_peers) is null && given.ContactPoints.IsEmpty
            ? "Where are its nodes? Give --peers 1=host:port,2=host:port,... or --config FILE with the application's "
                + "own akka.raft.members."
            : null);
}
