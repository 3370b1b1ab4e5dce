using System.CommandLine;
using AkkaRaft.Client;

namespace AkkaRaft.Tool;

/// <summary><c>purge</c>: makes deleted data leave the files of every node, while the groups serve.</summary>
internal sealed class PurgeCommand(OperatorProgram app)
{
    /// <summary>A process that does not name its groups in this time fails the purge.</summary>
    static readonly TimeSpan GraceOfProcess = TimeSpan.FromSeconds(10);

    readonly ClientOptionSet _client = ClientOptionSet.ForAllGroups(app, TimeSpan.FromMinutes(10));
    readonly Option<bool> _yes = new("--yes")
        { Description = "Do not ask before it discards the changes of feeds and the results of idempotency keys." };

    public Command Create()
    {
        var command = new Command("purge",
            "Removes what was deleted or overwritten from each node's log, snapshots and stored results, while the "
            + "groups serve. Names what it cannot reach. Exit code 1 if that is a node.") { _yes };
        _client.AddTo(command);
        _client.Timeout.Description = "How long one node may need. [default: 600s]";
        command.SetAction((result, _) => Run(_client.Read(result), result.GetValue(_yes)));
        return command;
    }

    static IEnumerable<string> Discarded(PurgePlan plan)
    {
        if (plan.Leader.Actions.Changes is > 0 and var changes)
            yield return $"The feeds retain {changes} changes, which will be discarded. A reader that has not read "
                + "them yet gets an error.";
        if (plan.Keys > 0)
            yield return $"{plan.Keys} idempotency keys will forget their results. A repeat still does not run again, "
                + "but gets an error instead of its result.";
    }

    // These are not deleted, so only their owner can tell whether they have a copy of what is.
    static IEnumerable<string> Unreached(RaftStatus leader)
    {
        if (leader.Actions.Timers is > 0 and var timers)
            yield return $"the commands of {timers} pending timers; see akkaraft timers";
        if (leader.Actions.OutboxMessages is > 0 and var messages)
            yield return $"{messages} undelivered messages; see akkaraft outbox";
        foreach (var expiry in leader.Indexes.Where(index => index.IsHeld))
            yield return $"the expired rows of \"{expiry.Table}\", whose expiry is held; see akkaraft holds";
    }

    static async Task<int> Purge(ClientSession session, PurgePlan plan, string label, TimeSpan timeout)
    {
        using var progress = new SqlProgress(StderrLogger.Say, TimeProvider.System);
        IReadOnlyList<PurgedNode> nodes;
        try
        {
            nodes = await session.Client.Purges.Run(plan, timeout,
                (node, what) => progress.Show(() => $"{label}node {node}: {what}"));
        }
        catch (RaftException failed)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, $"{label}The purge is incomplete. {failed.Message}");
        }

        var lines = nodes.OrderBy(node => node.Node)
            .Select(node => $"node {node.Node} is {(node.IsPurged ? "" : "NOT ")}purged. {node.Remark}".TrimEnd())
            .Concat(Unreached(plan.Leader).Select(what => $"not reached: {what}"));
        return StandardOutput.WriteLine(string.Join('\n', lines.Select(line => label + line)),
            nodes.All(node => node.IsPurged) ? ExitCodes.Done : ExitCodes.DataSaysNo);
    }

    async Task<int> Run(ClientOptions target, bool isConfirmed)
    {
        await using var groups =
            await ProcessGroups.OpenForChange(app, ClientSession.ForLongOperation(target), GraceOfProcess);
        if (groups.All.Count == 0) return ExitCodes.NotApplied;

        List<(ClientSession Session, PurgePlan Plan, string Label)> plans = [];
        foreach (var session in groups.All)
        {
            try
            {
                await JournalDeletions.AwaitEnd(session.Client, target.Timeout);
                plans.Add((session, await session.Client.Purges.Plan(), groups.Label(session)));
            }
            catch (RaftException failed)
            {
                return ExitCodes.Report(ExitCodes.NotApplied, groups.Label(session) + failed.Message);
            }
        }

        var discarded = plans.SelectMany(group => Discarded(group.Plan).Select(what => group.Label + what)).ToList();
        discarded.ForEach(StderrLogger.Say);
        if (discarded.Count > 0 && !isConfirmed && Confirmation.WhyNot("discard them and purge") is { } why)
            return ExitCodes.Report(ExitCodes.NotApplied, why);

        var exitCode = (await Task.WhenAll(
            plans.Select(group => Purge(group.Session, group.Plan, group.Label, target.Timeout)))).Max();
        foreach (var silent in groups.Silent(target))
            exitCode = StandardOutput.WriteLine($"NOT purged: any group that only node {silent.Id} runs, because it "
                + "did not answer. If that node was removed, leave it out of the tool's peers.", ExitCodes.DataSaysNo);
        exitCode = StandardOutput.WriteLine("not reached: earlier backups and the log archive, the folders of removed "
            + "nodes, and the processes' text logs", exitCode);
        return exitCode == ExitCodes.Done ? exitCode
            : ExitCodes.Report(exitCode, "Deleted data is still on a node. Fix the cause, and run purge again.");
    }
}
