using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary><c>verify</c> compares the replicas' states, and <c>resync</c> replaces one.</summary>
internal static class ReplicaCommands
{
    public static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static IEnumerable<Command> Create(OperatorProgram app) => [Verify(app), Resync(app)];

    public static JsonObject? JsonOf(RaftDivergence? found) => found is null ? null : new JsonObject
    {
        ["after"] = found.After.Value,
        ["index"] = found.Index.Value,
        ["replicas"] = new JsonArray([.. found.Replicas.Select(JsonOf)]),
        ["table"] = found.Table,
        ["key"] = found.Key,
    };

    static Command Verify(OperatorProgram app)
    {
        var options = new ClientOptionSet(app, TimeSpan.FromMinutes(10));
        var json = new Option<bool>("--json") { Description = "Print one JSON object instead of text." };
        var command = new Command("verify",
            "Compares the states of all members at one log index. Writes are not blocked. Exit code 1 if they have "
            + "diverged, 3 if a member could not be compared and the others are equal.") { json };
        options.AddTo(command);
        command.SetAction((result, _) => Run(app, options.Read(result), async (client, timeout) =>
            Report(await client.Verify(timeout), result.GetValue(json))));
        return command;
    }

    static Command Resync(OperatorProgram app)
    {
        var options = new ClientOptionSet(app, RaftClient.DefaultBackupTimeout);
        var node = CommonOptions.NodeArgument("id", "The node with the incorrect state.");
        var from = new Option<NodeId>("--from")
        {
            Description = "The node with the correct state.", HelpName = "ID", Required = true,
            CustomParser = Parsed.As(NodeId.Parse),
        };
        var save = new Option<string?>("--save")
        {
            Description = "The backup file for the incorrect state. [default: node-ID-TIME.backup]", HelpName = "FILE",
        };
        var command = new Command("resync",
            "Replaces a running node's state with another node's, then verifies the replicas. The node keeps its log, "
            + "term and vote; its old state is backed up first. Exit code 1 if replicas still "
            + "differ.") { node, from, save };
        options.AddTo(command);
        command.SetAction((result, _) => Run(app, options.Read(result), async (client, timeout) =>
        {
            var (wrong, right) = (result.GetRequiredValue(node), result.GetRequiredValue(from));
            var file = result.GetValue(save) ?? string.Create(CultureInfo.InvariantCulture,
                $"node-{wrong}-{DateTimeOffset.UtcNow:yyyyMMddTHHmmssZ}.backup");
            StderrLogger.Say($"saves the state of node {wrong} to {file}, and replaces it by that of node {right}");
            // Without a timeout, the backup may take as long as it makes progress.
            await client.Resync(wrong, right, file, result.GetResult("--timeout") is null ? null : timeout);
            StderrLogger.Say($"node {wrong} has the state of node {right}");
            try
            {
                return Report(await client.Verify(timeout), asJson: false) is var code and not ExitCodes.NotApplied
                    ? code
                    : ExitCodes.Done;
            }
            catch (RaftException unverified)
            {
                // The resync itself has succeeded, so the exit code must not suggest otherwise.
                return ExitCodes.Report(ExitCodes.Done,
                    $"The replicas were not verified afterwards: {unverified.Message}");
            }
        }));
        return command;
    }

    /// <summary>Runs a command against the leader, and turns its errors into exit codes.</summary>
    public static async Task<int> Run(OperatorProgram app, ClientOptions target,
        Func<RaftClient, TimeSpan, Task<int>> run)
    {
        await using var session = ClientSession.OpenForLongOperation(app, target);
        return await Run(session, () => run(session.Client, target.Timeout));
    }

    /// <summary>The same in an open session.</summary>
    public static async Task<int> Run(ClientSession session, Func<Task<int>> run)
    {
        try
        {
            await session.Client.FindLeader();
            return await run();
        }
        catch (RaftException failed)
        {
            StderrLogger.Say(failed.Message);
            return failed is OutcomeUnknownException { IsQuery: false } ? ExitCodes.Unknown : ExitCodes.NotApplied;
        }
        catch (ArgumentException wrong)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, wrong.Message.Split(" (Parameter", 2)[0]);
        }
    }

    static int Report(RaftStateCheck check, bool asJson) => StandardOutput.WriteLine(
        asJson ? JsonOf(check).ToJsonString(Readable)
            : check.Divergence is { } found ? $"{check}\n{found.Advice}"
            : $"{check}",
        check.AreAllEqual ? ExitCodes.Done : check.Divergence is null ? ExitCodes.NotApplied : ExitCodes.DataSaysNo);

    static JsonObject JsonOf(RaftStateCheck check) => new()
    {
        ["index"] = check.Index.Value,
        ["compared"] = JsonOf(check.Compared),
        ["skipped"] = new JsonArray([.. check.Skipped.Select(
            skipped => new JsonObject { ["node"] = skipped.Node.Value, ["reason"] = skipped.Reason })]),
        ["divergence"] = JsonOf(check.Divergence),
    };

    static JsonArray JsonOf(IReadOnlyList<NodeId> nodes) => new([.. nodes.Select(node => (JsonNode)node.Value)]);
}
