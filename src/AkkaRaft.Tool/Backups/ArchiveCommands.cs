using System.CommandLine;
using System.CommandLine.Parsing;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Coordination;
using AkkaRaft.Hosting.Backups;
using AkkaRaft.Persistence;

namespace AkkaRaft.Tool;

/// <summary><c>archive</c> lists what a store can restore, and <c>fold</c> writes a backup of one point.</summary>
internal static class ArchiveCommands
{
    const string OfCoordination = "coordination", OfPersistence = "persistence";

    public static IEnumerable<Command> Create(OperatorProgram app) => app.ServesAnyGroup ? [List(), Fold(app)] : [];

    /// <summary>Whether a path of <c>log</c> names scheduled backups, and not a node's data or one backup.</summary>
    public static bool IsArchive(string path) => BackupStore.IsUrl(path) || (Directory.Exists(path)
        && !Directory.Exists(Storage.WalStorage.FolderIn(path))
        && Directory.EnumerateFiles(path, "*+*.backup", new EnumerationOptions { IgnoreInaccessible = true }).Any());

    static Command List()
    {
        var options = new FoldCommand();
        var location = new Argument<string?>("location")
            { Description = options.Archive.Description + ArchiveLocation.Default, Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("archive", "Lists the ranges that scheduled backups and their log archive can "
            + "restore. It reads only a few files: a fold verifies all that it uses. Exit code 1 if there is no range, "
            + "or a file is found to be missing, unreadable or corrupt. An older backup in cold storage is only a "
            + "warning.")
        {
            location, options.Cluster, options.Group,
        };
        AddSettings(command, options, result => result.GetResult(location) is { Tokens.Count: > 0 });
        command.SetAction(async (result, _) =>
        {
            try
            {
                var archive = await ArchiveLocation.Open(result, result.GetValue(location),
                    result.GetValue(options.Cluster), result.GetValue(options.Group));
                foreach (var problem in archive.Problems) StderrLogger.Say(problem);
                return StandardOutput.WriteLine($"{archive}",
                    archive.IsIntact ? ExitCodes.Done : ExitCodes.DataSaysNo);
            }
            catch (Exception failed) when (failed is RaftBackupException or FormatException or ArgumentException)
            {
                return ExitCodes.Report(failed is RaftBackupException { Failure: RaftBackupFailure.NotInArchive }
                    ? ExitCodes.DataSaysNo
                    : ExitCodes.NotApplied, failed.Message);
            }
        });
        return command;
    }

    static Command Fold(OperatorProgram app)
    {
        var fold = new FoldCommand();
        var kind = new Option<string?>("--machine")
            { Description = "The state machine of the group. [default: the group's name]" };
        kind.AcceptOnlyFromAmong(OfCoordination, OfPersistence);
        fold.Archive.Description += ArchiveLocation.Default;
        var command = fold.Create(async result =>
        {
            var archive = await ArchiveLocation.Open(result, result.GetValue(fold.Archive),
                result.GetValue(fold.Cluster), result.GetValue(fold.Group));
            var machine = result.GetValue(kind) ?? archive.Group.Value;
            return new FoldSubject(archive, ActorSystem.Create(app.Name, ProgramHocon.Offline(LogLevel.ErrorLevel)),
                PropsOf(machine), RaftSettings.Default.With(Settings.SettingKeys.TableStore,
                    machine == OfPersistence ? RaftTableStore.Disk : RaftTableStore.Memory));
        }, CancellationToken.None);
        command.Description += " The tool has the state machines of AkkaRaft.Coordination and AkkaRaft.Persistence. "
            + "For your own, run the service with these arguments after the word akkaraft.";
        command.Add(kind);
        AddSettings(command, fold, result => result.GetResult(fold.Archive) is not null);
        return command;
    }

    static void AddSettings(Command command, FoldCommand options, Predicate<CommandResult> namesLocation)
    {
        command.Add(ArchiveLocation.ConfigOption());
        command.Validators.Add(result =>
        {
            if (!namesLocation(result)) ArchiveLocation.RequireInSettings(result, options.Group);
        });
    }

    static Props? PropsOf(string machine) => machine switch
    {
        OfCoordination => Props.Create<CoordinationMachine>(),
        OfPersistence => Props.Create<PersistenceMachine>(),
        _ => null,
    };
}
