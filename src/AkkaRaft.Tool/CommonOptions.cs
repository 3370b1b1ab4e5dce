using System.CommandLine;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>Creates the command-line options that several commands share.</summary>
public static class CommonOptions
{
    /// <summary><c>--data</c></summary>
    public static Option<string?> Data(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var otherwise = app.ServesAnyGroup ? "akka.raft.data-dir of --config" : $"./{app.Name}-data/<id>";
        return new Option<string?>("--data")
        {
            Description = $"This node's data folder. [default: {otherwise}]", HelpName = "DIR",
        };
    }

    /// <summary><c>--cluster</c></summary>
    public static Option<ClusterId> Cluster(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var otherwise = !app.ServesAnyGroup ? app.Name
            : app.Defaults.IsEmpty ? "akka.raft.cluster-id of --config"
            : $"akka.raft.cluster-id of --config, else {app.Defaults.GetString("cluster-id")}";
        return new Option<ClusterId>("--cluster")
        {
            Description = "The cluster name. Nodes and clients of different clusters do not communicate. [default: "
                + $"{otherwise}]",
            HelpName = "NAME",
            CustomParser = Parsed.As(ClusterId.Parse),
        };
    }

    /// <summary><c>--group</c>, for a program that serves any group.</summary>
    public static Option<GroupId?> Group(string unlessTold = "default") => new("--group")
    {
        Description = "The Raft group, if the nodes run several. [default: akka.raft.group of --config, else "
            + $"{unlessTold}]",
        HelpName = "NAME",
        CustomParser = Parsed.As<GroupId?>(text => GroupId.Parse(text)),
    };

    /// <summary><c>--system</c>, for a program that serves any group.</summary>
    public static Option<string?> SystemName() => new("--system")
    {
        Description = "The name of the nodes' ActorSystem. Nodes ignore requests for any other name. [default: "
            + "akka.raft.client.system-name of --config, else the cluster name]",
        HelpName = "NAME",
    };

    internal static Argument<NodeId> NodeArgument(string name = "id", string description = "The node id.") =>
        new(name) { Description = description, CustomParser = Parsed.As(NodeId.Parse) };

    /// <summary><c>--log</c></summary>
    public static Option<LogLevel> Log(LogLevel unlessTold) => new("--log")
    {
        Description = $"The log level for stderr. [default: {(unlessTold == LogLevel.InfoLevel ? "info" : "warning")}]",
        HelpName = "debug|info|warning",
        CustomParser = Parsed.As(LogLevelText.Parse),
    };
}
