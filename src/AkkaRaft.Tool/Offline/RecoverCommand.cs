using System.CommandLine;
using Akka.Actor;

namespace AkkaRaft.Tool;

/// <summary>
/// <c>recover ID</c>: recovers from a lost majority, or from changed addresses. A dry run without <c>--write</c>.
/// </summary>
public static class RecoverCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var options = new OfflineOptionSet(app);
        var survivors = new Option<IReadOnlyList<NodeId>?>("--survivors")
        {
            Description = "The surviving nodes, including this one, such as 2,3. The others rejoin with empty data "
                + "folders.",
            HelpName = "ID,...",
            CustomParser = Parsed.As(ParseIds),
        };
        var addresses = new Option<string[]>("--addresses")
        {
            Description = "The members' new addresses, such as 1=10.0.0.1:4051 2=10.0.0.2:4051, if no node is lost but "
                + "they can no longer reach each other. Changes only addresses. Stop all members, then run it on each "
                + "with the same list.",
            HelpName = "ID=HOST:PORT ...",
            Arity = ArgumentArity.OneOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        addresses.Validators.Add(result => Parsed.Check(result,
            () => PeerList.Parse(result.Tokens.Select(token => token.Value), app.BasePort)));
        var lostRows = new Option<bool>("--lost-rows")
        {
            Description = "Use if all nodes refuse to start because their journal database has lost rows, as after a "
                + "failover to a lagging standby. Recovers all nodes from the one with the most complete log. Run it "
                + "once, with all nodes stopped.",
        };
        var write = new Option<bool>("--write")
            { Description = "Apply the change. Without this option the command is a dry run." };
        var command = new Command("recover",
            "Makes this stopped node the only voter, after a majority of the cluster is permanently lost. Data that "
            + "only the lost nodes had is lost. Without --write it is a dry run that shows the consequences. If no "
            + "node is lost and only addresses have changed, use --addresses." + OfflineSystem.WithoutMachine(app));
        options.AddTo(command);
        command.Add(survivors);
        command.Add(addresses);
        command.Add(lostRows);
        command.Add(write);
        command.Validators.Add(result =>
        {
            var hasSurvivors = result.GetResult(survivors) is not null;
            var hasAddresses = result.GetResult(addresses) is not null;
            if (result.GetValue(lostRows))
            {
                if (hasSurvivors || hasAddresses)
                    result.AddError("--lost-rows recovers all nodes together, so it allows neither --survivors "
                        + "nor --addresses.");
            }
            else if (hasAddresses && hasSurvivors)
                result.AddError("--addresses and --survivors cannot be combined: a node that has moved is not "
                    + "lost. Change the addresses first.");
            else if (!hasAddresses && result.GetValue(write) && !hasSurvivors && Console.IsInputRedirected)
                result.AddError("--write needs --survivors: list all surviving nodes.");
        });
        command.SetAction((result, _) => OfflineSystem.Run(app, options.Read(result), async (system, settings) =>
        {
            if (result.GetValue(lostRows)) return await BringBack(system, settings, result.GetValue(write));
            await using var node = await RaftOfflineNode.Open(system, settings);
            if (result.GetValue(addresses) is { Length: > 0 } moved)
                return ChangeAddresses(app, node, PeerList.Parse(moved, app.BasePort), result.GetValue(write));
            if (SecondClusterWarning(settings, node.Report.Node) is { } warning) StderrLogger.Say(warning);
            return await Recover(node, result.GetValue(survivors), result.GetValue(write), settings.AutoJoin
                ? "start them: they join automatically."
                : $"start them with {app.Joining}; add further nodes with members add.");
        }));
        return command;
    }

    // The recovered node forgets the lost members, so it never contacts their empty successors. This is no refusal,
    // because those may find it by discovery, or may already be running and know of it.
    static string? SecondClusterWarning(RaftSettings settings, NodeId recovered) =>
        !settings.AutoJoin || settings.Members.Count == 0 || settings.Members.Any(member => member.Id == recovered)
            ? null
            : $"Warning: the setting \"members\" does not list node {recovered}. If the listed nodes all start with "
            + "empty folders, they may not find this node, and would form a second, empty cluster. Add node "
            + $"{recovered} to \"members\" on all nodes before you start them.";

    static async Task<int> Recover(RaftOfflineNode node, IReadOnlyList<NodeId>? survivors, bool write, string howToJoin)
    {
        var before = node.Report;
        Console.WriteLine(OfflineText.Of(before));
        if (before.Configuration is { RecoveryMark: not 0 } now && before.LastEntry.Index == now.Index
            && now.Voters.All(voter => voter.Id == before.Node))
            return ExitCodes.Report(ExitCodes.Done,
                "This node was already recovered, and has not led since: start it. Nothing was changed. "
                + "Another recovery would exclude the nodes that have joined it meanwhile.");

        survivors ??= Asked(before);
        if (survivors is null)
            return ExitCodes.Report(ExitCodes.Done,
                "Nothing was changed. Run this on each survivor, choose the one with the latest "
                + "last entry, and list all survivors there: --survivors ID,...");

        Console.WriteLine(OfflineText.Plan(before, node.Plan(survivors)));
        if (!write)
            return ExitCodes.Report(ExitCodes.Done,
                "Nothing was changed. To proceed, stop the lost nodes permanently and run this again with --write.");

        if (!Console.IsInputRedirected && Answer("Type the cluster's name to continue: ") != before.Cluster.Value)
            return ExitCodes.Report(ExitCodes.NotApplied, "Nothing was changed.");

        var after = await node.Recover(survivors);
        StderrLogger.Say($"Done. Start node {after.Node} as before: it leads at once. Empty the folders of the other "
            + $"survivors and {howToJoin}");
        StderrLogger.Say(OfflineText.HeldActions);
        Console.WriteLine(OfflineText.Of(after));
        return ExitCodes.Done;
    }

    static async Task<int> BringBack(ActorSystem system, RaftSettings settings, bool write)
    {
        await using var group = await RaftOfflineGroup.Open(system, settings);
        Console.WriteLine(OfflineText.Losses(group));
        if (!write)
            return ExitCodes.Report(ExitCodes.Done,
                "Nothing was changed. To proceed, stop all nodes, and run this again with --write.");

        await group.BringBack();
        return ExitCodes.Report(ExitCodes.Done, "Done. Start all nodes as before.");
    }

    static int ChangeAddresses(OperatorProgram app, RaftOfflineNode node, IReadOnlyList<RaftMember> members, bool write)
    {
        if (!write)
        {
            var before = node.Report;
            Console.WriteLine(OfflineText.Of(before));
            Console.WriteLine($"afterwards: {OfflineText.Moves(before, node.PlanAddresses(members))}");
            return ExitCodes.Report(ExitCodes.Done,
                "Nothing was changed. To proceed, run this again with --write, on each member.");
        }

        Console.WriteLine(OfflineText.Of(node.ChangeAddresses(members)));
        return ExitCodes.Report(ExitCodes.Done, "Done. When it is done on each member, start them with the "
            + (app.ServesAnyGroup
                ? "settings that they had, and the new address in akka.remote.dot-netty.tcp (public-hostname and "
                    + "public-port, else hostname and port)."
                : "arguments that they had, and --address with the new one."));
    }

    static IReadOnlyList<NodeId>? Asked(RaftOfflineReport before)
    {
        if (Console.IsInputRedirected) return null;
        var answer = Answer($"Which nodes are left, {before.Node} included (such as {before.Node}; nothing to leave "
            + "all as it is)? ");
        return string.IsNullOrWhiteSpace(answer) ? null : ParseIds(answer);
    }

    static IReadOnlyList<NodeId> ParseIds(string text) =>
        [.. text.Split(',', StringSplitOptions.TrimEntries).Select(NodeId.Parse)];

    static string? Answer(string question)
    {
        Console.Error.Write(question);
        return Console.ReadLine()?.Trim();
    }
}
