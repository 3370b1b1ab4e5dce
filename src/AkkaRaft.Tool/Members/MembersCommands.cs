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
            (_, target, runner) => runner.Run("", client => client.GetConfiguration(target.Timeout)));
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
            [member], [learner, wait], (result, target, runner) =>
        {
            var (added, stays) = (result.GetRequiredValue(member), result.GetValue(learner));
            return runner.Run(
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
            "Promotes a learner to a voter immediately.", [node], [force], (result, target, runner) =>
        {
            var id = result.GetRequiredValue(node);
            return runner.Run($"makes learner {id} a voter",
                client => client.PromoteMember(id, result.GetValue(force), target.Timeout));
        });
    }

    static Command Demote(OperatorProgram app)
    {
        var node = CommonOptions.NodeArgument();
        return Verb(app, "demote", "Demotes a voter to a learner, which receives the log but cannot vote.",
            [node], [], (result, target, runner) =>
        {
            var id = result.GetRequiredValue(node);
            return runner.Run($"makes voter {id} a learner",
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
        return Verb(app, "remove", "Removes a node. A leader transfers leadership once its removal is committed.",
            [node, more], [force], (result, target, runner) =>
        {
            NodeId[] gone = [result.GetRequiredValue(node), .. result.GetValue(more) ?? []];
            var plan = $"removes node{(gone.Length > 1 ? "s" : "")} {string.Join(", ", gone)}";
            return runner.Run(plan, RemoveAll);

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
            [member], [], (result, target, runner) =>
        {
            var moved = result.GetRequiredValue(member);
            return runner.Run($"moves node {moved.Id} to {moved.Address}",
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
            + "run it again to resume.",
            [old, member], [wait], (result, target, runner) =>
        {
            var (gone, by) = (result.GetRequiredValue(old), result.GetRequiredValue(member));
            // Scripts parse the output of "replace --json" as one document.
            return runner.Run($"adds node {by}, waits until it votes, and removes node {gone}",
                client => Replace(client, gone, by, target.Timeout, result.Or(wait, LongestCatchUp)),
                printsOneDocument: true);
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
        Func<ParseResult, ClientOptions, MembersRunner, Task<int>> run)
    {
        var options = ClientOptionSet.ForAllGroups(app, DefaultTimeout);
        var json = StatusCommands.JsonOption();
        var command = new Command(name, description);
        foreach (var argument in arguments) command.Add(argument);
        foreach (var option in own) command.Add(option);
        command.Add(json);
        options.AddTo(command);
        command.SetAction((result, _) =>
        {
            var target = options.Read(result);
            return run(result, target, new MembersRunner(app, target, result.GetValue(json)));
        });
        return command;
    }
}
