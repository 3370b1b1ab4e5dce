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
            + (app.ServesAnyGroup ? " Unless a group is named, it is that of the backup." : "")
            + OfflineSystem.WithoutMachine(app)) { file };
        options.AddTo(command);
        command.Add(peers);
        command.SetAction((result, _) => OfflineSystem.Run(app, options.Read(result), () => GroupOf(result),
            (system, settings) => Restore(result, system, settings)));
        return command;

        async Task<int> Restore(ParseResult result, ActorSystem system, RaftSettings settings)
        {
            var named = result.GetValue(peers) is { Length: > 0 } given ? given : null;
            var initialMembers = named is null ? settings
                : settings.WithMembers(PeerList.Parse(named, app.BasePort)).WithJoin(false).With("auto-join = off");
            var path = result.GetRequiredValue(file).FullName;
            StderrLogger.Say($"restoring node {settings.NodeId} of cluster {settings.ClusterId} from {path}"
                + (settings.DataDir.Length > 0 ? $", in {Path.GetFullPath(settings.DataDir)}" : ""));
            await using var node = await RaftOfflineNode.Restore(system, initialMembers, path);
            StderrLogger.Say(named is null
                ? $"Done. Restore each of {string.Join(", ", initialMembers.Members.Select(member => member.Id))} "
                    + $"from this file, and start the service with the cluster id {settings.ClusterId}."
                : $"Done. When all of its nodes are restored, start each: {Start(app, initialMembers)}");
            StderrLogger.Say(
                $"If an earlier restore has used the name {settings.ClusterId}, empty the folder and take another "
                + "name: nodes and clients would otherwise confuse the two clusters.");
            StderrLogger.Say(OfflineText.HeldActions);
            Console.WriteLine(OfflineText.Of(node.Report));
            return ExitCodes.Done;
        }

        // Under any other name, the application would start an empty group beside the restored one.
        GroupId? GroupOf(ParseResult result) =>
            app.ServesAnyGroup && !ApplicationFile.NamesGroup(options.Read(result).ConfigFile)
                ? RaftBackup.Verify(result.GetRequiredValue(file).FullName).Group
                : null;
    }

    static string Start(OperatorProgram app, RaftSettings node) => app.ServesAnyGroup
        ? "the application, with the state machine that the backup is of, and in akka.raft: "
            + $"cluster-id = {node.ClusterId}, node-id = {node.NodeId}, "
            + $"members = [{string.Join(", ", node.Members.Select(member => $"\"{member}\""))}]"
            + (node.GroupId.Value == "default" ? "" : $", group = {node.GroupId}")
            + (node.DataDir.Length > 0 ? $", data-dir = \"{node.DataDir}\"" : "")
        : $"{app.Name} server {node.NodeId} {string.Join(' ', node.Members)} --cluster {node.ClusterId} "
            + $"--data {ShellWord.Of(node.DataDir)}";
}
