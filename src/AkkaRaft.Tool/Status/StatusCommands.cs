using System.CommandLine;
using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary><c>status</c> and <c>explain</c>: they change nothing, and work without a leader.</summary>
public static class StatusCommands
{
    /// <summary>The default time limit for a node's answer.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The help of <c>status</c>.</summary>
    public const string StatusDescription =
        "Shows each node's status: role, log, snapshot, disk, and the leader's replication progress. Exit code 1 if a "
        + "node is unreachable or has stopped, 3 if all are unreachable.";

    /// <summary>The help of <c>explain</c>.</summary>
    public const string ExplainDescription =
        "Explains why there is no leader or why nothing commits, with evidence from all nodes. Exit code 0 if there is "
        + "no such problem, 1 if there is, 3 if all nodes are unreachable.";

    /// <summary>Creates both commands.</summary>
    public static IEnumerable<Command> Create(OperatorProgram app)
    {
        yield return Create(app, "status", StatusDescription, Status);
        yield return Create(app, "explain", ExplainDescription, Explain);
    }

    /// <summary><c>--json</c></summary>
    public static Option<bool> JsonOption() => new("--json") { Description = "Print one line of JSON per group." };

    /// <summary>Shows each node's status; returns the exit code.</summary>
    public static Task<int> Status(OperatorProgram app, ClientOptions options, bool asJson) =>
        Show(app, options, asJson ? StatusJson.Status : null, StatusText.Status, diagnosis =>
            diagnosis.Silent.Count == 0 && diagnosis.Explanations.All(answer => answer.WhyStopped is null));

    /// <summary>Explains a missing leader or a stuck commit; returns the exit code.</summary>
    public static Task<int> Explain(OperatorProgram app, ClientOptions options, bool asJson) =>
        Show(app, options, asJson ? StatusJson.Diagnosis : null, StatusText.Diagnosis, diagnosis => diagnosis.IsWell);

    static async Task<int> Show(OperatorProgram app, ClientOptions options, Func<RaftDiagnosis, JsonObject>? json,
        Func<RaftDiagnosis, string> text, Func<RaftDiagnosis, bool> isWell)
    {
        ArgumentNullException.ThrowIfNull(options);

        await using var groups = await ProcessGroups.Open(app, options);
        List<(int At, RaftDiagnosis Diagnosis)> allowed = [];
        foreach (var (at, asked) in groups.All.Select(group => group.Diagnose(options.Timeout)).ToList().Index())
        {
            try
            {
                allowed.Add((at, await asked));
            }
            catch (AccessDeniedException denied)
            {
                // A token may be for some of the groups.
                StderrLogger.Say(groups.Label(groups.All[at]) + denied.Message);
            }
        }

        var silent = options.Peers.Select(peer => new RaftSilentNode(peer.Id, peer.Address));
        if (groups.All.Count == 0) allowed.Add((0, Model.Diagnosis.Of([], silent)));
        if (allowed.Count == 0) return ExitCodes.NotApplied;

        var all = allowed.ConvertAll(one => one.Diagnosis);
        var isSilent = all.TrueForAll(diagnosis => diagnosis.Explanations.Count == 0);
        if (app.ServesAnyGroup && isSilent && groups.All.Count > 0) StderrLogger.Say(WhyNobodyAnswers(options));
        var shown = allowed.Select(one => groups.Shown(one.At, json?.Invoke(one.Diagnosis), () => text(one.Diagnosis)));
        return StandardOutput.WriteLine(string.Join('\n', shown),
            isSilent ? ExitCodes.NotApplied : all.All(isWell) ? ExitCodes.Done : ExitCodes.DataSaysNo);
    }

    // A node silently drops messages for another cluster, group or address, so all causes look the same.
    internal static string WhyNobodyAnswers(ClientOptions options) =>
        "No node answers. If a warning above says that a node refuses this process, follow it. On a busy machine, try "
        + "a longer --timeout. Otherwise no node runs at these addresses, or one of these does not match the nodes: "
        + $"cluster {options.Cluster} (--cluster), group {options.Group} (--group), ActorSystem {options.SystemName} "
        + "(--system), and their addresses exactly as in their member lists (--peers).";

    static Command Create(OperatorProgram app, string name, string description,
        Func<OperatorProgram, ClientOptions, bool, Task<int>> run)
    {
        var options = ClientOptionSet.ForAllGroups(app, DefaultTimeout);
        var json = JsonOption();
        var command = new Command(name, description);
        options.AddTo(command);
        command.Add(json);
        command.SetAction((result, _) => run(app, options.Read(result), result.GetValue(json)));
        return command;
    }
}
