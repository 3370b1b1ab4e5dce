using System.CommandLine;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>Options of several commands.</summary>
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
        return new Option<ClusterId>("--cluster")
        {
            Description = "The cluster name. Nodes and clients of different clusters do not communicate. [default: "
                + $"{(app.ServesAnyGroup ? "akka.raft.cluster-id of --config" : app.Name)}]",
            HelpName = "NAME",
            CustomParser = Parsed.As(ClusterId.Parse),
        };
    }

    /// <summary><c>--group</c>, for a program that serves any group.</summary>
    public static Option<GroupId?> Group() => new("--group")
    {
        Description = "The Raft group, if the nodes run several. [default: akka.raft.group of --config, else default]",
        HelpName = "NAME",
        CustomParser = Parsed.As<GroupId?>(text => GroupId.Parse(text)),
    };

    /// <summary><c>--log</c></summary>
    public static Option<LogLevel> Log(LogLevel unlessTold) => new("--log")
    {
        Description = $"The log level for stderr. [default: {(unlessTold == LogLevel.InfoLevel ? "info" : "warning")}]",
        HelpName = "debug|info|warning",
        CustomParser = Parsed.As(LogLevelText.Parse),
    };
}
