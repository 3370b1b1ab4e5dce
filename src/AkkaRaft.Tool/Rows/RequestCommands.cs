using System.CommandLine;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary><c>propose</c> and <c>query</c>: run the application's own handlers with a request typed as JSON.</summary>
internal static class RequestCommands
{
    public static IEnumerable<Command> Create(OperatorProgram app) =>
    [
        Create(app, "propose", "command",
            "Runs one of the application's commands, with its rules, feeds and outbox, and prints the result as JSON."),
        Create(app, "query", "query", "Runs one of the application's queries, and prints the answer as JSON."),
    ];

    static Command Create(OperatorProgram app, string verb, string kind, string description)
    {
        var options = new ClientOptionSet(app, TimeSpan.FromSeconds(20));
        var type = new Argument<string>("type") { Description = $"The {kind}'s class, with or without its namespace." };
        var json = new Argument<string>("json")
        {
            Description = "All its members, as for row put.", DefaultValueFactory = _ => "{}",
        };
        var command = new Command(verb, $"{description} Exit code 1 if the handler refuses it.") { type, json };
        options.AddTo(command);
        command.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), (client, timeout) =>
        {
            var typed = new Proto.TypedJson { Type = result.GetRequiredValue(type), Json = result.GetValue(json) };
            return Run(client.Inspector, typed, isQuery: verb == "query", timeout);
        }));
        return command;
    }

    static async Task<int> Run(RaftInspector group, Proto.TypedJson typed, bool isQuery, TimeSpan timeout)
    {
        await group.RequireLines();
        try
        {
            var answer = await (isQuery ? group.Query(typed, timeout)
                : group.Run(new Proto.OperatorCommand { Command = typed }, timeout));
            if (!isQuery) StderrLogger.Say($"The command was applied at index {answer.Index}.");
            return !isQuery && answer.Value is null ? ExitCodes.Done
                : StandardOutput.WriteLine(PrintedText.Line(PayloadText.Of(answer.Value, raw: false)), ExitCodes.Done);
        }
        catch (RequestRefusedException refused)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, $"The handler has refused it: {refused.Message}");
        }
        // Not applied would invite a second run.
        catch (RaftException failed) when (!isQuery && failed.Outcome != RaftOutcome.NotApplied)
        {
            return ExitCodes.Report(failed is ResultUnavailableException ? ExitCodes.Done : ExitCodes.Unknown,
                failed is OutcomeUnknownException
                    ? "No leader has confirmed the command, so it may or may not be applied. When the group has a "
                        + "leader, look for it with the command log."
                    : failed.Message);
        }
    }
}
