using System.CommandLine;
using Akka.Actor;

namespace AkkaRaft.Tool;

/// <summary><c>restore FILE ID PEER...</c>: makes a new cluster's node from a backup.</summary>
public static class RestoreCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var file = new Argument<FileInfo>("file") { Description = "The backup file." };
        var options = new OfflineOptionSet(app);
        var peers = new Argument<string[]>("peer")
        {
            Description = "The initial members of the new cluster, including this node, as "
                + $"{(app.ServesAnyGroup ? "ID=HOST:PORT" : "for server")}; restore each from the same backup. Or list "
                + "only this node, and add the others later."
                + (app.ServesAnyGroup ? " [default: the members of --config]" : ""),
            Arity = app.ServesAnyGroup ? ArgumentArity.ZeroOrMore : ArgumentArity.OneOrMore,
        };
        var command = new Command("restore",
            "Restores a backup into an empty data folder, for a node of a new cluster. Give the new cluster a name "
            + "that was never used before (--cluster), and start the nodes with that name."
            + (app.ServesAnyGroup ? " Without --group, it restores all groups of the backup, with these members." : "")
            + OfflineSystem.WithoutMachine(app)) { file };
        options.AddTo(command);
        command.Add(peers);
        command.SetAction((result, _) => RestoreAll(result));
        return command;

        async Task<int> RestoreAll(ParseResult result)
        {
            var (target, first) = (options.Read(result), result.GetRequiredValue(file).FullName);
            List<VerifiedBackup> files;
            try
            {
                // All files are checked before the first is restored, because some of the groups are of no use.
                files = BackupSet.Verify(first, target.Group);
            }
            catch (Exception wrong) when (wrong is RaftBackupException or FormatException)
            {
                return ExitCodes.Report(ExitCodes.NotApplied, $"{wrong.Message} Nothing was changed.");
            }

            foreach (var (at, one) in files.Index())
            {
                var code = await OfflineSystem.Run(app, target, () => GroupOf(one, target),
                    (system, settings) => Restore(result, system, settings, one.Path, at + 1, files.Count));
                if (code == ExitCodes.Done) continue;
                return at == 0 ? code : ExitCodes.Report(ExitCodes.Unknown, "Only some groups are restored, so do not "
                    + "start the node. Fix the problem above, and restore each of: "
                    + string.Join(", ", files[at..].Select(left => left.Path)));
            }

            return ExitCodes.Done;
        }

        async Task<int> Restore(ParseResult result, ActorSystem system, RaftSettings settings, string path, int number,
            int count)
        {
            var named = result.GetValue(peers) is { Length: > 0 } given ? given : null;
            var initialMembers = named is null ? settings
                : settings.WithMembers(PeerList.Parse(named, app.BasePort)).WithJoin(false).With("auto-join = off");
            StderrLogger.Say($"restoring node {settings.NodeId} of cluster {settings.ClusterId} from {path}"
                + (settings.DataDir.Length > 0 ? $", in {Path.GetFullPath(settings.DataDir)}" : ""));
            await using var node = await RaftOfflineNode.Restore(system, initialMembers, path);
            if (number < count) return StandardOutput.WriteLine($"{OfflineText.Of(node.Report)}\n", ExitCodes.Done);
            StderrLogger.Say(named is null
                ? $"Done. Restore each of {string.Join(", ", initialMembers.Members.Select(member => member.Id))} "
                    + $"from this backup, and start the service with the cluster id {settings.ClusterId}."
                : $"Done. When all of its nodes are restored, start each: {Start(app, initialMembers, count)}");
            StderrLogger.Say(
                $"If an earlier restore has used the name {settings.ClusterId}, empty the folder and take another "
                + "name: nodes and clients would otherwise confuse the two clusters.");
            StderrLogger.Say(OfflineText.HeldActions);
            Console.WriteLine(OfflineText.Of(node.Report));
            return ExitCodes.Done;
        }

        // Under any other name, the application would start an empty group beside the restored one.
        GroupId? GroupOf(VerifiedBackup verified, OfflineOptions target) =>
            verified.Set is not null || (app.ServesAnyGroup && !ApplicationFile.NamesGroup(target.ConfigFile))
                ? verified.Backup.Group
                : null;
    }

    static string Start(OperatorProgram app, RaftSettings node, int groups) => app.ServesAnyGroup
        ? "the application, with the state machine that the backup is of, and in akka.raft: "
            + $"cluster-id = {node.ClusterId}, node-id = {node.NodeId}, "
            + $"members = [{string.Join(", ", node.Members.Select(member => $"\"{member}\""))}]"
            + (node.GroupId.Value == "default" || groups > 1 ? "" : $", group = {node.GroupId}")
            + (node.DataDir.Length > 0 ? $", data-dir = \"{node.DataDir}\"" : "")
        : $"{app.Name} server {node.NodeId} {string.Join(' ', node.Members)} --cluster {node.ClusterId} "
            + $"--data {ShellWord.Of(node.DataDir)}";
}
