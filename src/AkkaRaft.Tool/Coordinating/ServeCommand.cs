using System.CommandLine;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary><c>serve</c>: runs a node of a coordination group.</summary>
internal sealed class ServeCommand(OperatorProgram app)
{
    const string Tcp = "akka.remote.dot-netty.tcp";

    readonly Option<NodeId?> _id = new("--id")
    {
        Description = "This node's id. [default: akka.raft.node-id of --config, else that of the only member]",
        HelpName = "ID", CustomParser = Parsed.As<NodeId?>(text => NodeId.Parse(text)),
    };

    readonly Option<bool> _join = new("--join")
    {
        Description = "With an empty data folder, wait to be added to an existing group (members add). Give --id and "
            + "--address instead of --peers.",
    };

    readonly Option<HostPort?> _address = new("--address")
    {
        Description = "The address at which others reach this node, if it joins or was moved. [default: "
            + "public-hostname and public-port of --config, else its entry in --peers]",
        HelpName = "HOST:PORT", CustomParser = Parsed.As(HostPort.Parse),
    };

    readonly Option<HostPort?> _listen = new("--listen")
    {
        Description = "The address to bind, such as 0.0.0.0:4251. [default: hostname and port of --config, else the "
            + "node's address]",
        HelpName = "HOST:PORT", CustomParser = Parsed.As(HostPort.Parse),
    };

    readonly Option<FileInfo> _config = ConfigFile.Option(
        "A HOCON file such as hocon/node.conf or hocon/tls.conf, or an appsettings.json. It supplies anything not set "
        + "by an option.");

    readonly Option<string?> _system = CommonOptions.SystemName();
    readonly Option<LogLevel> _log = CommonOptions.Log(LogLevel.InfoLevel);
    readonly Option<string?> _data = CommonOptions.Data(app);
    readonly Option<ClusterId> _cluster = CommonOptions.Cluster(app);
    readonly Option<GroupId?> _group = CommonOptions.Group(app.Defaults.GetString("group"));

    readonly Option<IReadOnlyList<RaftMember>> _peers = new("--peers")
    {
        Description = "All initial members, including this node, identical on every node: 1=host:port,2=host:port,"
            + $"... or 1,2,3 for the ports {app.BasePort} + id of this machine. [default: akka.raft.members of "
            + $"--config, else {app.Defaults.GetStringList("members")[0]}]",
        HelpName = "LIST", CustomParser = Parsed.As(text => PeerList.Parse([text], app.BasePort)),
    };

    public Command Create()
    {
        _data.Description = $"{_data.Description!.TrimEnd(']')}, else ./{app.Name}-data/<id>]";
        var command = new Command("serve",
            "Runs a node of a coordination group, for kv and lock, until SIGTERM or SIGINT. Without options it is a "
            + "single node on loopback. Prints \"ready\" to stderr once it is active.")
        {
            _id, _peers, _data, _listen, _join, _address, _cluster, _group, _system, _config, _log,
        };
        command.SetAction((result, _) => Run(result));
        return command;
    }

    async Task<int> Run(ParseResult result)
    {
        // Never the appsettings.json of the working folder: its data folder belongs to another state machine.
        var file = result.GetValue(_config);
        var given = file is null ? Config.Empty : ConfigFile.ReadAny(file);
        var raft = given.GetConfig("akka.raft") is { IsEmpty: false } block ? block : Config.Empty;
        RaftSettings node;
        HostPort address;
        try
        {
            node = Identified(result, raft);
            address = result.GetValue(_address) ?? AddressOf(node, given);
        }
        catch (FormatException wrong)
        {
            return ExitCodes.Report(ExitCodes.Usage, wrong.Message);
        }

        var listen = result.GetValue(_listen) ?? new HostPort(
            Setting(given, "hostname") ?? address.Host, PortIn(given, "port") ?? address.Port);
        var log = result.Or(_log, LogLevel.InfoLevel);
        var systemName = result.GetValue(_system)
            ?? (raft.GetString("client.system-name", "") is { Length: > 0 } named ? named : node.ClusterId.Value);
        if (systemName is not [not ('-' or '_'), ..]
            || !systemName.All(sign => char.IsAsciiLetterOrDigit(sign) || sign is '-' or '_'))
            return ExitCodes.Report(ExitCodes.Usage,
                $"\"{systemName}\" cannot be the name of an ActorSystem, which has letters, digits, and "
                + "then also - and _. Choose another cluster name, or give the same --system to nodes and clients.");

        return await new NodeHost(node.NodeId, listen, file, log).Run(
            systemName,
            () => ApplicationFile.ForNode(ProgramHocon.Node(address, listen, log), file),
            system => Raft.Get(system).Start(Props.Create<CoordinationMachine>(), node),
            (system, group) => _ = PrintHowToConnect(group, address, systemName));
    }

    RaftSettings Identified(ParseResult result, Config raft)
    {
        var node = RaftSettings.Create(raft.IsEmpty ? app.Defaults : raft.WithFallback(app.Defaults));
        var hasPeers = result.GetResult(_peers) is not null;
        if (result.GetValue(_join))
        {
            if (hasPeers)
                throw new FormatException("With --join the node learns the members from the group. Give --address "
                    + "instead of --peers.");
            node = node.WithJoin(true).WithMembers();
        }
        else if (hasPeers) node = node.WithJoin(false).WithMembers(result.GetRequiredValue(_peers));
        else if (!raft.HasPath("members") && (node.Join || node.AutoJoin)) node = node.WithMembers();

        var id = result.GetValue(_id) ?? (node.NodeId.Value is not null ? node.NodeId
            : node.Members is [var only] ? only.Id
            : throw new FormatException("Which node is this? Name it: --id ID, or akka.raft.node-id in --config."));
        if (node.Members.Count > 0 && node.Members.All(member => member.Id != id))
            throw new FormatException($"Node \"{id}\" is not among the members {string.Join(",", node.Members)}. Name "
                + "it in --peers, or start it with --join.");

        var hasStorage = node.DataDir.Length > 0 || node.JournalPluginId.Length > 0;
        return node.WithNodeId(id).WithClusterId(result.Or(_cluster, node.ClusterId))
            .WithGroupId(result.GetValue(_group) ?? node.GroupId)
            .WithDataDir(result.GetValue(_data) ?? (hasStorage ? node.DataDir : $"./{app.Name}-data/{id}"));
    }

    static HostPort AddressOf(RaftSettings node, Config given)
    {
        var listed = node.Self is { } self ? HostPort.Parse(self.Address) : null;
        var host = Setting(given, "public-hostname") ?? listed?.Host ?? Setting(given, "hostname");
        var port = PortIn(given, "public-port") ?? listed?.Port ?? PortIn(given, "port");
        return host is not null && port is not null ? new HostPort(host, port.Value) : throw new FormatException(
            $"At which address do the others reach node \"{node.NodeId}\"? Give --address HOST:PORT.");
    }

    static string? Setting(Config given, string key) =>
        given.GetString($"{Tcp}.{key}", "") is { Length: > 0 } value ? value : null;

    static int? PortIn(Config given, string key) => Setting(given, key) is not (not (null or "0") and var text) ? null
        : ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port
        : throw new FormatException($"--config: {Tcp}.{key} is \"{ShortText.Of(text)}\", which is not a port.");

    /// <summary>The operator commands have no defaults for this group, so print the options that they need.</summary>
    async Task PrintHowToConnect(RaftGroup group, HostPort address, string systemName)
    {
        await Task.WhenAny(group.WhenReady);
        if (!group.WhenReady.IsCompletedSuccessfully) return;
        var node = group.Settings;
        var peers = node.Members.Where(member => member.Id != node.NodeId)
            .Append(new RaftMember(node.NodeId, $"{address}")).OrderBy(member => member.Id);
        StderrLogger.Say($"To inspect it: {app.Name} status --cluster {node.ClusterId} --group {node.GroupId} "
            + $"--peers {ShellWord.Of(string.Join(',', peers))}"
            + (systemName == node.ClusterId.Value ? "" : $" --system {systemName}"));
    }
}
