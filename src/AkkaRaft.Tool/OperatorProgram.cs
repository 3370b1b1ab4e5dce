using System.CommandLine;
using Akka.Configuration;

namespace AkkaRaft.Tool;

/// <summary>A program with the operators' commands: <c>akkaraft</c>, or an application's own.</summary>
/// <param name="Name">The command. In an application's program also the nodes' ActorSystem and the default
/// cluster.</param>
/// <param name="BasePort">Node n has this port + n by default; 0: each node needs its address.</param>
public record OperatorProgram(string Name, int BasePort)
{
    /// <summary>True for <c>akkaraft</c>, which works on any group; false for an application's program.</summary>
    public bool ServesAnyGroup { get; init; }

    /// <summary>The default nodes; null for 1, 2 and 3 on this machine.</summary>
    public PeersUnlessTold? Peers { get; init; }

    /// <summary>Finds a node's data folder; null for <c>--data</c>, or <c>./NAME-data/ID</c>.</summary>
    public Func<ParseResult, NodeId, string>? DataOf { get; init; }

    /// <summary>An <c>akka.raft</c> block with defaults for what neither the command line nor a file sets.</summary>
    internal Config Defaults { get; init; } = Config.Empty;

    internal string Joining => ServesAnyGroup ? "akka.raft.join = on" : "--join";
}

/// <summary>How a program finds the nodes if <c>--peers</c> is not given.</summary>
/// <param name="Description">For the help.</param>
/// <param name="Read">Finds the nodes.</param>
public sealed record PeersUnlessTold(string Description, Func<ParseResult, IReadOnlyList<RaftMember>> Read);
