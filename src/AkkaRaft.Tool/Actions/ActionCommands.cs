using System.CommandLine;
using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary><c>timers</c> and <c>outbox</c>: list, resume and drop a group's timers and outbox messages.</summary>
internal static class ActionCommands
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static IEnumerable<Command> Create(OperatorProgram app)
    {
        var timers = List(app, "timers", "Lists the timers by name.",
            (client, timeout) => client.ListTimers(timeout).Select(Line));
        timers.Add(Operation(app, "resume", "Resumes held timers, and with --held also the expiry of rows.", "timer",
            (client, which, timeout) => client.ResumeTimers(which, timeout),
            heldNote: "If the expiry of rows was held, it is resumed too. It does not count as a timer."));
        timers.Add(Operation(app, "drop", "Deletes timers, so that they never fire.", "timer",
            (client, which, timeout) => client.DropTimers(which, timeout)));

        var outbox = List(app, "outbox", "Lists the undelivered outbox messages, oldest first.",
            (client, timeout) => client.ListOutbox(timeout).Select(Line));
        outbox.Add(Operation(app, "retry", "Delivers failed or held messages again.", "message",
            (client, which, timeout) => client.RetryOutbox(which, timeout)));
        outbox.Add(Operation(app, "drop", "Deletes messages. The state machine gets no result for them.", "message",
            (client, which, timeout) => client.DropOutbox(which, timeout)));
        return [timers, outbox];
    }

    static Command List(OperatorProgram app, string name, string description,
        Func<RaftClient, TimeSpan, IAsyncEnumerable<(string Text, JsonObject Json)>> lines)
    {
        var options = new ClientOptionSet(app, Patience);
        var json = new Option<bool>("--json") { Description = "Print one JSON object on each line." };
        var command = new Command(name, description) { json };
        options.AddTo(command);
        command.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), async (client, timeout) =>
        {
            var isEmpty = true;
            await foreach (var line in lines(client, timeout))
            {
                isEmpty = false;
                Console.WriteLine(PrintedText.Line(
                    result.GetValue(json) ? line.Json.ToJsonString(ReplicaCommands.Readable) : line.Text));
            }

            if (isEmpty) StderrLogger.Say("There are none.");
            return ExitCodes.Done;
        }));
        return command;
    }

    static Command Operation(OperatorProgram app, string verb, string description, string noun,
        Func<RaftClient, RaftSelection, TimeSpan, Task<long>> operation, string? heldNote = null)
    {
        var options = new ClientOptionSet(app, Patience);
        var isTimer = noun == "timer";
        var one = new Argument<string?>(isTimer ? "name" : "id")
            { Description = $"One {noun}, as the list shows it.", Arity = ArgumentArity.ZeroOrOne };
        var held = new Option<bool>("--held") { Description = "All that are held." };
        var failed = new Option<bool>("--failed") { Description = "All that have used up their attempts." };
        var command = new Command(verb, $"{description} Exit code 1 if there is no such {noun}.") { one, held };
        if (!isTimer) command.Add(failed);
        options.AddTo(command);
        command.Validators.Add(result =>
        {
            bool[] given = [result.GetValue(one) is not null, result.GetValue(held), !isTimer
                && result.GetValue(failed)];
            if (given.Count(isGiven => isGiven) != 1)
                result.AddError($"Give either the {one.Name} of a {noun} or --held{(isTimer ? "" : " or --failed")}.");
        });
        command.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), async (client, timeout) =>
        {
            var name = result.GetValue(one);
            var selected = await operation(client, name is not null ? RaftSelection.Named(name)
                : result.GetValue(held) ? RaftSelection.Held : RaftSelection.Failed, timeout);
            Console.WriteLine($"{verb}: {selected} {noun}{(selected == 1 ? "" : "s")}");
            if (heldNote is not null && result.GetValue(held)) StderrLogger.Say(heldNote);
            return name is not null && selected == 0 ? 1 : ExitCodes.Done;
        }));
        return command;
    }

    static (string, JsonObject) Line(RaftTimer timer) => (
        $"{timer.Name}  {Word(timer.State)}  {(timer.DueIn < TimeSpan.Zero ? "overdue by" : "due in")} "
        + $"{Text(timer.DueIn.Duration())}{(timer.Period is { } period ? $", every {Text(period)}" : "")}  "
        + timer.CommandType,
        new JsonObject
        {
            ["name"] = timer.Name,
            ["state"] = Word(timer.State),
            ["due_in_ms"] = timer.DueIn.TotalMilliseconds,
            ["period_ms"] = timer.Period?.TotalMilliseconds,
            ["type"] = timer.CommandType,
            ["value"] = timer.Json is null ? null : JsonNode.Parse(timer.Json),
        });

    static (string, JsonObject) Line(RaftOutboxMessage message) => (
        $"{message.Id}  {Word(message.State)}  {message.RecordedAt:u}  {message.MessageType}"
        + $"{(message.Key is null ? "" : $"  key {message.Key}")}{(message.Error is null ? "" : $"  {message.Error}")}",
        new JsonObject
        {
            ["id"] = message.Id,
            ["state"] = Word(message.State),
            ["recorded_at"] = message.RecordedAt,
            ["type"] = message.MessageType,
            ["key"] = message.Key,
            ["error"] = message.Error,
            ["value"] = message.Json is null ? null : JsonNode.Parse(message.Json),
        });

    static string Word(RaftActionState state) => $"{state}".ToLowerInvariant();

    static string Text(TimeSpan time) => time.TotalMinutes < 1
        ? FormattableString.Invariant($"{time.TotalSeconds:0.###} s")
        : FormattableString.Invariant($"{TimeSpan.FromSeconds((long)time.TotalSeconds):c}");
}
