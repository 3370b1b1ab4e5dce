using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary><c>locks</c>: lists who holds each lock of a coordination group, and who waits for it.</summary>
internal static class LocksCommand
{
    /// <summary>A table of <c>CoordinationMachine</c>, by lock and order of arrival. Released data fixes it.</summary>
    const string Queues = "lock queues";

    public static Command Create(OperatorProgram app)
    {
        var prefix = new Argument<string?>("prefix")
            { Description = "Only locks whose names begin with this.", Arity = ArgumentArity.ZeroOrOne };
        var json = DataSource.NewJson();
        var command = new Command("locks", "Lists the holder of each lock of a coordination group, and then its "
            + "waiters in order. Exit code 1 if there are none.") { prefix, json };
        var options = new ClientOptionSet(app, CoordinationGroup.Patience);
        options.AddTo(command);
        command.SetAction((result, _) => CoordinationGroup.Run(app, options.Read(result), client =>
        {
            var filter = new RaftRowFilter { Prefix = StoredText.Quoted(result.GetValue(prefix) ?? "") };
            var lines = client.Inspector.Rows(Queues, filter).Select(row => LineOf(row, result.GetValue(json)));
            return DataSource.Print(lines, "No lock is held or awaited.");
        }));
        return command;
    }

    static string LineOf(RaftStoredRow row, bool asJson)
    {
        var (name, claim) = ((string?)JsonNode.Parse(row.Key)![0], JsonSerializer.Deserialize<Claim>(row.Value)!);
        return asJson
            ? new JsonObject
            {
                ["name"] = name,
                ["state"] = claim.Token == 0 ? "waits" : "holds",
                ["owner"] = claim.Owner,
                ["fencing_token"] = claim.Token == 0 ? null : claim.Token,
            }.ToJsonString(ReplicaCommands.Readable)
            : $"{StoredText.Quoted(name)}  {(claim.Token == 0 ? "waits" : "holds")}  {StoredText.Quoted(claim.Owner)}"
                + (claim.Token == 0 ? "" : $"  token {claim.Token}");
    }

    sealed record Claim(string Owner, long Token);
}
