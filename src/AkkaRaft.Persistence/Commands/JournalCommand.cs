using System.CommandLine;
using AkkaRaft.Hosting.Commands;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Commands;

/// <summary><c>SERVICE akkaraft journal</c>: lists, copies and serves the journal, without the service's actors.
/// </summary>
internal static class JournalCommand
{
    public static Command Create(IdleService service)
    {
        var journal = new Command("journal", "Lists, imports and exports what persistent actors have stored, with this "
            + "service's serializers. Exit code 1 if a list is empty or a copy differs, 3 if it has not finished.");
        foreach (var listing in JournalListing.CreateAll())
        {
            listing.Command.SetAction((result, _) => List(service, listing, result));
            journal.Add(listing.Command);
        }

        journal.Add(CopyCommands.Import(service));
        journal.Add(CopyCommands.Export(service));
        var serve = new Command("serve", "Runs this process's nodes of the journal, in place of the service, until "
            + "Ctrl+C or SIGTERM. So a copy finds the journal while no actor uses it.");
        serve.SetAction((_, _) => Serve(service));
        journal.Add(serve);
        return journal;
    }

    static async Task<int> List(IdleService service, JournalListing listing, ParseResult result)
    {
        var system = service.StartClients(typeof(PersistenceMachine));
        var (journal, query) = (RaftPersistence.Get(system), listing.QueryOf(result));
        var (events, isEmpty) = (new DecodedEvents(system), true);
        foreach (var group in query.Kind == PageKind.Ids ? journal.All : [journal.For(query.Name)])
        {
            await RunningJournal.Require(group, service.Stopping).NoContext();
            await foreach (var entry in group.Link.Stored(query, service.Stopping).NoContext())
            {
                IdleService.Print(listing.LineOf(result, entry, events.Show));
                isEmpty = false;
            }
        }

        if (isEmpty) service.Progress.Say(JournalListing.IfEmpty);
        return isEmpty ? ServiceExit.DataSaysNo : ServiceExit.Done;
    }

    static async Task<int> Serve(IdleService service)
    {
        var groups = service.StartNodes(typeof(PersistenceMachine));
        if (groups.Count == 0)
        {
            service.Progress.Say("This process is only a client of the journal, so it has no node to run. Run this "
                + "command where the service calls WithRaftPersistence.");
            return ServiceExit.Usage;
        }

        service.Progress.Say($"Serving {string.Join(" and ", groups)} without the service's actors. Ctrl+C stops it.");
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, service.Stopping)
            .NoContext(ConfigureAwaitOptions.SuppressThrowing);
        // A node that fails sets the exit code, and stops the host.
        return Environment.ExitCode == 0 ? ServiceExit.Done : ServiceExit.Failed;
    }
}
