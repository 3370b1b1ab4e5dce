using System.CommandLine;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Hosting.Commands;

namespace AkkaRaft.Persistence.Commands;

/// <summary><c>journal import</c> and <c>journal export</c>: a <see cref="JournalCopy"/> in the service.</summary>
internal static class CopyCommands
{
    const string Common = "Then it compares both sides. Run it again after an interruption: it skips what is there.";

    delegate Task<CopyProgress> Copy(ActorSystem system, OtherJournal other, IProgress<CopyProgress> progress);

    public static Command Import(IdleService service)
    {
        var ids = new Option<string?>("--ids")
        {
            Description = "A file with one persistence id on each line, or - for stdin. They are copied too.",
            HelpName = "FILE",
        };
        var listedOnly = new Option<bool>("--listed-ids-only")
            { Description = "Copy only the ids that the other journal lists, in place of --ids." };
        var skip = new Option<bool>("--skip-unreadable")
            { Description = "Leave out the events that cannot be deserialized, and name each one." };
        var command = new Command("import", $"Copies another journal's events and snapshots into the group. {Common}")
            { ids, listedOnly, skip };
        // Not a default, because the comparison cannot notice an id that nobody has named.
        command.Validators.Add(result =>
        {
            if ((result.GetValue(ids) is not null) == result.GetValue(listedOnly))
                result.AddError("Give either --ids FILE or --listed-ids-only. Akka.Persistence.Sql does not list an id "
                    + "that has only snapshots or deleted events, so query its tables for all ids.");
        });
        return WithAction(command, service, result =>
        {
            var unlisted = ReadIds(result.GetValue(ids));
            return (system, source, progress) => result.GetValue(skip)
                ? JournalCopy.ImportSkipping(system, source, unlisted, Skip, progress, service.Stopping)
                : JournalCopy.Import(system, source, unlisted, progress, service.Stopping);
        });

        bool Skip(UnreadableEventException unreadable)
        {
            service.Progress.Say($"Event {unreadable.SequenceNr} of \"{unreadable.PersistenceId}\" is left out: "
                + unreadable.InnerException?.Message);
            return true;
        }
    }

    public static Command Export(IdleService service)
    {
        var ignore = new Option<bool>("--ignore-manifests")
        {
            Description = "Accept a target that drops event adapters' manifests, such as Akka.Persistence.Sql.",
        };
        var command = new Command("export", $"Copies the group's events and snapshots to another journal. {Common}")
            { ignore };
        return WithAction(command, service, result => (system, target, progress) =>
            JournalCopy.Export(system, target, result.GetValue(ignore), progress, service.Stopping));
    }

    static Command WithAction(Command command, IdleService service, Func<ParseResult, Copy> prepare)
    {
        var plugins = new OtherJournalOptions();
        plugins.AddTo(command);
        command.SetAction((result, _) => Run(service, plugins.Read(result, service.Hocon), prepare(result)));
        return command;
    }

    static async Task<int> Run(IdleService service, OtherJournal other, Copy copy)
    {
        UnbindAdapters(service.Hocon, RaftPersistence.JournalPluginId);
        UnbindAdapters(service.Hocon, other.JournalPluginId);
        var system = service.StartClients(typeof(PersistenceMachine));
        try
        {
            foreach (var group in RaftPersistence.Get(system).All)
                await RunningJournal.Require(group, service.Stopping).NoContext();
            IdleService.Print(SummaryOf(await copy(system, other, new CopyBar(service.Progress)).NoContext()));
            return ServiceExit.Done;
        }
        catch (JournalMismatchException differs)
        {
            service.Progress.Say(differs.Message);
            return ServiceExit.DataSaysNo;
        }
        catch (OperationCanceledException) when (service.Stopping.IsCancellationRequested)
        {
            service.Progress.Say("Interrupted, so the copy is incomplete. Run the command again to continue it.");
            return ServiceExit.Failed;
        }
    }

    /// <summary>
    /// A copy takes events as they are stored, and the adapters have already run on those. HOCON can only add to an
    /// object, so the bindings are removed from each of its layers.
    /// </summary>
    static void UnbindAdapters(Config service, string journal)
    {
        var path = $"{journal}.event-adapter-bindings";
        for (var layer = service; layer is not null; layer = layer.Fallback)
        {
            if (layer.HasPath(path)) layer.GetValue(path).GetObject()?.Items.Clear();
        }
    }

    static string[] ReadIds(string? file)
    {
        try
        {
            var text = file is null ? "" : file == "-" ? Console.In.ReadToEnd() : File.ReadAllText(file);
            var ids = text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
            // A query that has failed leaves an empty file or pipe behind.
            return file is null || ids.Length > 0 ? ids : throw new ConfigurationException(
                $"--ids {file} has no id. Nothing was copied. Check the query that should have listed them.");
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"--ids {file} cannot be read. Nothing was copied.", unreadable);
        }
    }

    static string SummaryOf(CopyProgress done) => string.Create(CultureInfo.InvariantCulture,
        $"ids: {done.TotalIds}, events copied: {done.CopiedEvents}, already there: {done.SkippedEvents}, "
        + $"left out: {done.UnreadableEvents}, found equal: {done.VerifiedEvents}, "
        + $"snapshots copied: {done.CopiedSnapshots}");

    sealed class CopyBar(ProgressBar bar) : IProgress<CopyProgress>
    {
        public void Report(CopyProgress value)
        {
            if (value.Phase == CopyPhase.Events) bar.Count("copying events", value.CopiedEvents + value.SkippedEvents);
            else if (value.Phase != CopyPhase.Done) bar.Show(StepOf(value.Phase), value.Ids, value.TotalIds);
        }

        static string StepOf(CopyPhase phase) => phase switch
        {
            CopyPhase.Checking => "checking the target",
            CopyPhase.Snapshots => "copying snapshots and deletions",
            _ => "comparing",
        };
    }
}
