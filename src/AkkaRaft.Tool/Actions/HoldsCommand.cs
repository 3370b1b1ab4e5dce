using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>holds</c>: lists everything that waits for a person, and releases one kind of it.</summary>
internal static class HoldsCommand
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    static readonly Dictionary<string, RaftHoldKind> Kinds =
        Enum.GetValues<RaftHoldKind>().Where(kind => !RaftHold.EndsByItself(kind)).ToDictionary(RaftHold.NameOf);

    public static Command Create(OperatorProgram app)
    {
        var options = ClientOptionSet.ForAllGroups(app, StatusCommands.DefaultTimeout);
        var json = new Option<bool>("--json") { Description = "Print one JSON object on each line." };
        var holds = new Command("holds",
            "Lists everything that waits for a person, such as a failed migration, or for a time after a restore. Exit "
            + "code 1 if there is any.")
            { json, Release(app) };
        options.AddTo(holds);
        holds.SetAction(async (result, _) =>
        {
            var target = options.Read(result);
            await using var groups = await ProcessGroups.Open(app, ClientSession.ForLongOperation(target));
            List<int> codes = [];
            foreach (var group in groups.All)
                codes.Add(await ReplicaCommands.Run(group, () => List(groups, group, target, result.GetValue(json))));
            var exitCode = codes.DefaultIfEmpty(ExitCodes.NotApplied).Max();
            return exitCode == ExitCodes.Done ? ExitCodes.Report(exitCode, "There are none.") : exitCode;
        });
        return holds;
    }

    static async Task<int> List(ProcessGroups groups, ClientSession session, ClientOptions target, bool asJson)
    {
        var (diagnosis, label) = (await session.Diagnose(target.Timeout), groups.Label(session));
        if (diagnosis.Explanations.Count == 0)
            return ExitCodes.Report(ExitCodes.NotApplied, label + StatusCommands.WhyNobodyAnswers(target));
        foreach (var hold in diagnosis.Holds)
        {
            var json = StatusJson.Of(hold);
            if (groups.AreSeveral) json.Insert(0, "group", session.Group.Value);
            Console.WriteLine(PrintedText.Line(asJson ? json.ToJsonString(ReplicaCommands.Readable) : label + hold));
        }

        foreach (var silent in diagnosis.Silent)
            StderrLogger.Say($"{label}Node {silent.Node} did not answer, so its build may be held too.");
        if (diagnosis.Holds.Count == 0) return ExitCodes.Done;
        if (groups.AreSeveral) StderrLogger.Say($"Add --group {session.Group} to the commands for that group.");
        return ExitCodes.DataSaysNo;
    }

    static Command Release(OperatorProgram app)
    {
        var options = new ClientOptionSet(app, Patience);
        var name = new Argument<string>("kind") { Description = "What to release. For build, the trial is repeated." };
        name.AcceptOnlyFromAmong([.. Kinds.Keys]);
        var release = new Command("release", "Ends the holds of one kind, and leaves the others.") { name };
        options.AddTo(release);
        release.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), async (client, timeout) =>
        {
            var kind = Kinds[result.GetRequiredValue(name)];
            var count = await client.Release(kind, timeout);
            Console.WriteLine(kind switch
            {
                RaftHoldKind.Timers => $"released: {count} timer{(count == 1 ? "" : "s")}",
                RaftHoldKind.Outbox => $"released: {count} message{(count == 1 ? "" : "s")}",
                RaftHoldKind.Build => "Each held build now repeats its trial. akkaraft holds shows the outcome.",
                RaftHoldKind.Projections => "released: the projections that a restore or recovery has held. After a "
                    + "failed event or a new journal, use akkaraft projection set.",
                _ => $"released: {RaftHold.NameOf(kind)}",
            });
            return ExitCodes.Done;
        }));
        return release;
    }
}
