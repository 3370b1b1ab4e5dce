using System.CommandLine;
using System.CommandLine.Parsing;
using Akka.Event;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary><c>server ID PEER...</c></summary>
public static class ServerCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="app">The program.</param>
    /// <param name="run">Runs a node until it stops; returns the exit code.</param>
    public static Command Create(SampleApp app, Func<ServerOptions, Task<int>> run)
    {
        var id = new Argument<string>("id") { Description = "This node's id; must be one of the peers." };
        var peers = new Argument<string[]>("peer")
        {
            Description = "All initial members, including this node, identical on every node: \"2\" for "
                + $"127.0.0.1:{app.BasePort + 2}, or \"2=host:port\". Other nodes connect to this address.",
            Arity = ArgumentArity.OneOrMore,
        };
        var data = CommonOptions.Data(app);
        var listen = new Option<HostPort?>("--listen")
        {
            Description = "The address to bind, such as 0.0.0.0:4051, if it differs from this node's address in the "
                + "list.",
            HelpName = "HOST:PORT",
            CustomParser = Parsed.As(HostPort.Parse),
        };
        var join = new Option<bool>("--join")
        {
            Description = "With an empty data folder, do not bootstrap a cluster: wait to be added (members add). List "
                + "only this node as a peer, as ID=HOST:PORT. Once a cluster is bootstrapped, all its nodes can be "
                + "started this way.",
        };
        var address = new Option<HostPort?>("--address")
        {
            Description = "This node's advertised address, if it was moved (members move) and differs from its entry "
                + "in the list.",
            HelpName = "HOST:PORT",
            CustomParser = Parsed.As(HostPort.Parse),
        };
        var config = ConfigFile.Option(
            "A HOCON file with node settings, such as akka.raft.election-timeout-min = 1s, or hocon/tls.conf. It must "
            + "not set what the command line sets: cluster-id, node-id, members, and the addresses and ports of "
            + "akka.remote.dot-netty.tcp. Its data-dir applies unless --data is given.");
        var cluster = CommonOptions.Cluster(app);
        var log = CommonOptions.Log(LogLevel.InfoLevel);

        var command = new Command("server",
            $"Runs a {app.Name} node until SIGTERM or SIGINT. Prints \"ready\" to stderr once it is active.")
        {
            id, peers, data, listen, join, address, config, cluster, log,
        };
        command.Validators.Add(result => Parsed.Check(result, () => Members(result)));
        command.SetAction((result, _) => run(new ServerOptions(
            NodeId.Parse(result.GetRequiredValue(id)),
            Members(result.CommandResult),
            result.Or(cluster, ClusterId.Parse(app.Name)),
            result.GetValue(data),
            result.GetValue(listen),
            result.GetValue(config),
            result.Or(log, LogLevel.InfoLevel))
        {
            Join = result.GetValue(join),
            Address = result.GetValue(address),
        }));
        return command;

        // Checked together: the id must be in the list.
        IReadOnlyList<RaftMember> Members(CommandResult result)
        {
            var members = PeerList.Parse(result.GetValue(peers) ?? [], app.BasePort);
            var own = NodeId.Parse(result.GetValue(id) ?? "");
            if (members.All(member => member.Id != own))
                throw new FormatException($"Node \"{own}\" is not in the list of nodes {string.Join(" ", members)}. "
                    + "Name it there too.");
            if (result.GetValue(join) && members.Count > 1)
                throw new FormatException($"With --join node \"{own}\" learns from the others who they are; name only "
                    + $"itself, as {members.First(member => member.Id == own)}.");
            return members;
        }
    }
}
