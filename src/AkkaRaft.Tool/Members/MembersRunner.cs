namespace AkkaRaft.Tool;

/// <summary>Runs one of the <see cref="MembersCommands"/>, prints the members, and returns the exit code.</summary>
internal sealed class MembersRunner(OperatorProgram app, ClientOptions target, bool asJson, bool mayCoverAllGroups)
{
    /// <param name="plan">What the command is about to do; empty if it only lists the members.</param>
    /// <param name="change">Returns the members after the change.</param>
    public Task<int> Run(string plan, Func<RaftClient, Task<RaftConfiguration>> change) =>
        Change(target, plan, change, Print);

    /// <summary>
    /// With auto-join, also changes the other groups of the process. A group that kept a stopped node as a voter would
    /// lose its majority at the next restart.
    /// </summary>
    /// <param name="plan">What the command is about to do.</param>
    /// <param name="removal">Returns the members after the change.</param>
    /// <param name="printsOneDocument">Whether JSON output has only the first group.</param>
    public async Task<int> RunInEachGroup(
        string plan, Func<RaftClient, Task<RaftConfiguration>> removal, bool printsOneDocument = false)
    {
        IReadOnlyList<GroupId> others = [];
        var exitCode = await Run(plan, async client =>
        {
            if (mayCoverAllGroups)
            {
                var deadline = client.Channel.DeadlineOf(target.Timeout);
                others = (await client.Status.GetLeaderStatus(deadline, CancellationToken.None)).Bootstrap.OtherGroups;
            }

            return await removal(client);
        });
        if (exitCode != ExitCodes.Done) return exitCode;
        foreach (var (done, group) in others.Index())
        {
            exitCode = await Change(target with { Group = group }, $"{plan} from group {group}", removal,
                asJson && printsOneDocument ? _ => ExitCodes.Done : Print);
            if (exitCode == ExitCodes.Done) continue;
            // NotApplied would tell a script that no group has changed.
            return ExitCodes.Report(exitCode == ExitCodes.NotApplied ? ExitCodes.Unknown : exitCode,
                $"Only some groups have the change. Still to change: {string.Join(", ", others.Skip(done))}. "
                + "Fix the problem above, and run the same command again.");
        }

        return ExitCodes.Done;
    }

    // The report comes before the session is closed, which can take a second and may be interrupted.
    async Task<int> Change(ClientOptions group, string plan, Func<RaftClient, Task<RaftConfiguration>> change,
        Func<RaftConfiguration, int> report)
    {
        if (plan.Length > 0) StderrLogger.Say(plan);
        await using var session = ClientSession.Open(app, group);
        try
        {
            var outcome = await session.Members(change);
            if (outcome.Result is { } members) return report(members);
            var code = outcome.SayWhyNot(isQuery: plan.Length == 0);
            // Only a plain listing has no plan; it fails if there is no leader.
            if (code == ExitCodes.NotApplied && plan.Length == 0)
                StderrLogger.Say($"{app.Name} explain asks each node why there is no leader. If a majority is "
                    + $"permanently lost, use {app.Name} recover.");
            return code;
        }
        catch (ArgumentException wrong)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, wrong.Message.Split(" (Parameter", 2)[0]);
        }
    }

    int Print(RaftConfiguration members) =>
        StandardOutput.WriteLine(asJson ? MembersText.Json(members) : MembersText.Of(members), ExitCodes.Done);
}
