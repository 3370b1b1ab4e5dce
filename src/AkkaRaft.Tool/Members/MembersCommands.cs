using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary>Shows and changes the members of a cluster. After a failure, repeat the command.</summary>
public static class MembersCommands
{
    /// <summary>The default timeout, which is longer than an election.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(20);

    static readonly TimeSpan LongestCatchUp = TimeSpan.FromHours(1);

    /// <summary><c>members</c>, with a subcommand for each change.</summary>
    public static Command Create(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var command = Verb(app, "members",
            "Lists the members: address, role, storage id, and replication progress as known to the leader.", [], [],
            (_, target, json) => Run(app, target, json, "", client => client.GetConfiguration(target.Timeout)));
        command.Add(Add(app));
        command.Add(Promote(app));
        command.Add(Demote(app));
        command.Add(Remove(app));
        command.Add(Move(app));
        command.Add(Replace(app));
        return command;
    }

    static Argument<RaftMember> MemberArgument(string name, string description) =>
        new(name) { Description = description, CustomParser = Parsed.As(RaftMember.Parse) };

    static Option<TimeSpan> WaitOption() => new("--wait")
    {
        Description = "How long to wait for the node to become a voter; the leader continues after this timeout. "
            + "[default: 1h]",
        HelpName = "TIME", CustomParser = Parsed.As(DurationText.Parse),
    };

    static Command Add(OperatorProgram app)
    {
        var member = MemberArgument("member",
            $"The node, as ID=HOST:PORT. It must already be running with {app.Joining}.");
        var learner = new Option<bool>("--learner")
            { Description = "Keep the node a learner: it receives the log, but does not vote." };
        var wait = WaitOption();
        return Verb(app, "add", "Adds a node as a learner, and promotes it to a voter once it has caught up.",
            [member], [learner, wait], (result, target, json) =>
        {
            var (added, stays) = (result.GetRequiredValue(member), result.GetValue(learner));
            return Run(app, target, json,
                $"adds node {added}{(stays ? " as a learner" : ", which votes as soon as it has caught up")}",
                async client =>
            {
                if ((await client.GetConfiguration(target.Timeout))
                    .Find(added.Id) is { Role: RaftMemberRole.Voter, Storage: { } storage })
                    StderrLogger.Say($"node {added.Id} votes already, with storage {storage}. If it has another one "
                        + $"by now, because its disk was lost, remove it first: members remove {added.Id}");
                var with = await client.AddMember(added, stays, target.Timeout);
                return stays
                    ? with
                    : await client.WaitUntilVoter(added.Id, new CatchUpLines(StderrLogger.Say),
                        result.Or(wait, LongestCatchUp));
            });
        });
    }

    static Command Promote(OperatorProgram app)
    {
        var node = CommonOptions.NodeArgument();
        var force = new Option<bool>("--force")
        {
            Description = "Proceed even if the node, or a majority of the new voters, is unreachable. Nothing commits "
                + "until they respond.",
        };
        return Verb(app, "promote",
            "Promotes a learner to a voter immediately.", [node], [force], (result, target, json) =>
        {
            var id = result.GetRequiredValue(node);
            return Run(app, target, json, $"makes learner {id} a voter",
                client => client.PromoteMember(id, result.GetValue(force), target.Timeout));
        });
    }

    static Command Demote(OperatorProgram app)
    {
        var node = CommonOptions.NodeArgument();
        return Verb(app, "demote", "Demotes a voter to a learner, which receives the log but cannot vote.",
            [node], [], (result, target, json) =>
        {
            var id = result.GetRequiredValue(node);
            return Run(app, target, json, $"makes voter {id} a learner",
                client => client.DemoteMember(id, target.Timeout));
        });
    }

    static Command Remove(OperatorProgram app)
    {
        var node = CommonOptions.NodeArgument();
        var more = new Argument<NodeId[]>("more")
        {
            Description = "Additional nodes, removed one at a time.",
            Arity = ArgumentArity.ZeroOrMore,
            CustomParser = Parsed.AsMany(NodeId.Parse),
        };
        var force = new Option<bool>("--force")
        {
            Description = "Proceed even if a majority of the remaining voters is unreachable. Nothing commits until it "
                + "responds.",
        };
        return Verb(app, "remove", "Removes a node. A leader transfers leadership once its removal is committed. "
            + "With auto-join and without --group, it is removed from every group of its process.",
            [node, more], [force], (result, target, json) =>
        {
            NodeId[] gone = [result.GetRequiredValue(node), .. result.GetValue(more) ?? []];
            var plan = $"removes node{(gone.Length > 1 ? "s" : "")} {string.Join(", ", gone)}";
            return RunInEachGroup(app, result, target, json, plan, RemoveAll, printsEach: true);

            async Task<RaftConfiguration> RemoveAll(RaftClient client)
            {
                WarnOfStrangers(await client.GetConfiguration(target.Timeout), gone);
                foreach (var id in gone[..^1]) await client.RemoveMember(id, result.GetValue(force), target.Timeout);
                return await client.RemoveMember(gone[^1], result.GetValue(force), target.Timeout);
            }
        });
    }

    // Not an error, because the retry of a successful removal looks the same as a mistyped id.
    static void WarnOfStrangers(RaftConfiguration members, params NodeId[] removed)
    {
        foreach (var id in removed.Where(id => members.Find(id) is null))
            StderrLogger.Say($"Node {id} is not a member, so it is not removed. Check its name below.");
    }

    static Command Move(OperatorProgram app)
    {
        var member = MemberArgument("member",
            "The node and its new address, as ID=HOST:PORT. It may already be running there.");
        return Verb(app, "move", "Changes a node's address. It keeps its role and data.",
            [member], [], (result, target, json) =>
        {
            var moved = result.GetRequiredValue(member);
            return Run(app, target, json, $"moves node {moved.Id} to {moved.Address}",
                client => client.MoveMember(moved, target.Timeout));
        });
    }

    static Command Replace(OperatorProgram app)
    {
        var old = CommonOptions.NodeArgument("old", "The node to remove.");
        var member = MemberArgument("member",
            $"The new node, as ID=HOST:PORT, with a different id. It must already be running with {app.Joining}.");
        var wait = WaitOption();
        return Verb(app, "replace",
            "Replaces a node: adds the new one, waits until it is a voter, then removes the old one. If interrupted, "
            + "run it again to resume. With auto-join and without --group, it changes every group of the process.",
            [old, member], [wait], (result, target, json) =>
        {
            var (gone, by) = (result.GetRequiredValue(old), result.GetRequiredValue(member));
            // Scripts parse the output of "replace --json" as one document.
            return RunInEachGroup(app, result, target, json,
                $"adds node {by}, waits until it votes, and removes node {gone}",
                client => Replace(client, gone, by, target.Timeout, result.Or(wait, LongestCatchUp)),
                printsEach: !json);
        });
    }

    // ReplaceMember has one timeout for all its steps, and here only the catch-up may take long.
    static async Task<RaftConfiguration> Replace(RaftClient client, NodeId old, RaftMember by, TimeSpan timeout,
        TimeSpan wait)
    {
        if (by.Id == old) return await client.ReplaceMember(old, by, timeout: timeout);   // says why it refuses
        WarnOfStrangers(await client.AddMember(by, learner: false, timeout), old);
        await client.WaitUntilVoter(by.Id, new CatchUpLines(StderrLogger.Say), wait);
        try
        {
            return await client.RemoveMember(old, force: false, timeout);
        }
        catch (RaftException cause) when (cause is NotLeaderException or NodeUnreachableException
            or AccessDeniedException)
        {
            throw new OutcomeUnknownException($"Node {by.Id} was added and votes, but "
                + (cause is AccessDeniedException ? "access was denied" : "no leader answered in time")
                + $" to remove node {old}. Run the same command again: it continues where it stopped.", cause);
        }
    }

    static Command Verb(
        OperatorProgram app, string name, string description, IEnumerable<Argument> arguments, IEnumerable<Option> own,
        Func<ParseResult, ClientOptions, bool, Task<int>> run)
    {
        var options = new ClientOptionSet(app, DefaultTimeout);
        var json = StatusCommands.JsonOption();
        var command = new Command(name, description);
        foreach (var argument in arguments) command.Add(argument);
        foreach (var option in own) command.Add(option);
        command.Add(json);
        options.AddTo(command);
        command.SetAction((result, _) => run(result, options.Read(result), result.GetValue(json)));
        return command;
    }

    // A group that kept a stopped node as a voter would lose its majority at the next restart.
    static async Task<int> RunInEachGroup(OperatorProgram app, ParseResult result, ClientOptions target, bool asJson,
        string plan, Func<RaftClient, Task<RaftConfiguration>> removal, bool printsEach)
    {
        IReadOnlyList<GroupId> others = [];
        var exitCode = await Run(app, target, asJson, plan, async client =>
        {
            if (app.ServesAnyGroup && result.GetResult("--group") is null)
            {
                var deadline = client.Channel.DeadlineOf(target.Timeout);
                others = (await client.Status.GetLeaderStatus(deadline, CancellationToken.None)).Bootstrap.OtherGroups;
            }

            return await removal(client);
        });
        if (exitCode != ExitCodes.Done) return exitCode;
        foreach (var (done, group) in others.Index())
        {
            exitCode = await Run(app, target with { Group = group }, asJson, $"{plan} from group {group}", removal,
                printsEach);
            if (exitCode == ExitCodes.Done) continue;
            // NotApplied would tell a script that no group has changed.
            return ExitCodes.Report(exitCode == ExitCodes.NotApplied ? ExitCodes.Unknown : exitCode,
                $"Only some groups have the change. Still to change: {string.Join(", ", others.Skip(done))}. "
                + "Fix the problem above, and run the same command again.");
        }

        return ExitCodes.Done;
    }

    static async Task<int> Run(OperatorProgram app, ClientOptions target, bool asJson, string plan,
        Func<RaftClient, Task<RaftConfiguration>> change, bool printsMembers = true)
    {
        if (StandardOutput.Obstacle() is { } obstacle) return ExitCodes.Report(ExitCodes.Failure, obstacle);

        if (plan.Length > 0) StderrLogger.Say(plan);
        await using var session = ClientSession.Open(app, target);
        try
        {
            var outcome = await session.Members(change);
            if (outcome.Result is not { } configuration)
            {
                var code = outcome.SayWhyNot(isQuery: plan.Length == 0);
                // Only a plain listing has no plan; it fails if there is no leader.
                if (code == ExitCodes.NotApplied && plan.Length == 0)
                    StderrLogger.Say($"{app.Name} explain asks each node why there is no leader. If a majority is "
                        + $"permanently lost, use {app.Name} recover.");
                return code;
            }

            if (!printsMembers) return ExitCodes.Done;
            return StandardOutput.WriteLine(asJson ? MembersText.Json(configuration) : MembersText.Of(configuration),
                ExitCodes.Done);
        }
        catch (ArgumentException wrong)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, wrong.Message.Split(" (Parameter", 2)[0]);
        }
    }
}
