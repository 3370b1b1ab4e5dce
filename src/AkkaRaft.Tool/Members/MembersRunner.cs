namespace AkkaRaft.Tool;

/// <summary>Runs one of the <see cref="MembersCommands"/>, prints the members, and returns the exit code.</summary>
/// <remarks>
/// Unless a group is named, it runs in each group of the processes. One that kept a removed node as a voter would lose
/// its majority at the next restart.
/// </remarks>
internal sealed class MembersRunner(OperatorProgram app, ClientOptions target, bool asJson)
{
    /// <param name="plan">What the command is about to do; empty if it only lists the members.</param>
    /// <param name="change">Returns the members after the change.</param>
    /// <param name="printsOneDocument">Whether JSON output has only the first group.</param>
    public async Task<int> Run(string plan, Func<RaftClient, Task<RaftConfiguration>> change,
        bool printsOneDocument = false)
    {
        // The reports come before the sessions are closed, which can take a second and may be interrupted.
        await using var groups = await (plan.Length == 0
            ? ProcessGroups.Open(app, target)
            : ProcessGroups.OpenForChange(app, target));
        var exitCode = groups.All.Count == 0 ? ExitCodes.NotApplied : ExitCodes.Done;
        foreach (var (at, session) in groups.All.Index())
        {
            if (plan.Length > 0 && !groups.IsLikeFirst(session))
            {
                // The ids of the command line may mean other processes there.
                StderrLogger.Say($"{groups.Label(session)}left as it is, because it has other nodes than group "
                    + $"{groups.All[0].Group}. To change it, add --group {session.Group}.");
                continue;
            }

            if (plan.Length > 0) StderrLogger.Say(groups.Label(session) + plan);
            var code = await Change(session, isListing: plan.Length == 0, groups.Label(session), change,
                members => at > 0 && asJson && printsOneDocument ? ExitCodes.Done : StandardOutput.WriteLine(
                    groups.Shown(at, asJson ? MembersText.JsonOf(members) : null, () => MembersText.Of(members)),
                    ExitCodes.Done));
            if (code == ExitCodes.Done) continue;
            exitCode = code;
            if (plan.Length == 0) continue;
            if (at == 0) return code;
            // NotApplied would tell a script that no group has changed.
            return ExitCodes.Report(code == ExitCodes.NotApplied ? ExitCodes.Unknown : code,
                "Only some groups have the change. Still to change: "
                + $"{string.Join(", ", groups.All.Skip(at).Select(left => left.Group))}. Fix the problem above, and "
                + "run the same command again.");
        }

        return exitCode;
    }

    async Task<int> Change(ClientSession session, bool isListing, string label,
        Func<RaftClient, Task<RaftConfiguration>> change, Func<RaftConfiguration, int> report)
    {
        try
        {
            var outcome = await session.Members(change);
            if (outcome.Result is { } members) return report(members);
            var code = (outcome with { Error = label + outcome.Error }).SayWhyNot(isListing);
            // A listing fails if there is no leader.
            if (code == ExitCodes.NotApplied && isListing)
                StderrLogger.Say($"{app.Name} explain asks each node why there is no leader. If a majority is "
                    + $"permanently lost, use {app.Name} recover.");
            return code;
        }
        catch (ArgumentException wrong)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, label + wrong.Message.Split(" (Parameter", 2)[0]);
        }
    }
}
