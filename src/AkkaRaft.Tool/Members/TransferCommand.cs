using System.CommandLine;
using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary><c>transfer [ID]</c>: transfers leadership and prints the new leader.</summary>
public static class TransferCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var options = new ClientOptionSet(app);
        var to = new Argument<NodeId?>("id")
        {
            Description = "The voter to transfer leadership to. [default: the most up-to-date one]",
            Arity = ArgumentArity.ZeroOrOne, CustomParser = Parsed.As<NodeId?>(text => NodeId.Parse(text)),
        };
        var command = new Command("transfer",
            "Transfers leadership and prints the new leader. The transfer does not fail any write. Exit code 3 if the "
            + "leader has not changed.") { to };
        options.AddTo(command);
        command.SetAction((result, _) => Run(app, options.Read(result), result.GetValue(to)));
        return command;
    }

    /// <summary>The announcement of a transfer.</summary>
    public static string Plan(NodeId? to) =>
        $"asks the leader to hand over to {(to is { } node ? $"node {node}" : "the most up-to-date voter")}";

    static async Task<int> Run(OperatorProgram app, ClientOptions target, NodeId? to)
    {
        StderrLogger.Say(Plan(to));
        await using var session = ClientSession.Open(app, target);
        var outcome = await session.TransferLeadership(to, target.Timeout);
        if (outcome.Result is not { } leader) return outcome.SayWhyNot(isQuery: false);
        var json = new JsonObject
            { ["leader"] = leader.Node.Value, ["address"] = leader.Address, ["term"] = leader.Term.Value };
        return StandardOutput.WriteLine(json.ToJsonString(ReplicaCommands.Readable), ExitCodes.Done);
    }
}
