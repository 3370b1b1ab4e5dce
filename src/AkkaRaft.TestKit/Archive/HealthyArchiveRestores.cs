using AkkaRaft.Archive;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Archive;

/// <summary>
/// The invariant of the archive's health: some minutes after the last fault, either the latest archived entry can be
/// restored, or the leader's health says that it cannot. If the store works again, only the first will do. It looks at
/// the store as a restore does, and does not rely on the leader's own audit.
/// </summary>
internal sealed class HealthyArchiveRestores(SimulatedWorld world, SimulatedArchive archive)
{
    public const string Name = "Healthy Archive Restores";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public void Verify()
    {
        var faults = archive.Faults;
        if (faults.End > world.Now) world.RunFor(faults.End - world.Now + 100.Milliseconds());
        var (deadline, due) = (world.Now + Patience, world.Committed);
        while (WhyNotRestorable(due).GetAwaiter().GetResult() is { } why)
        {
            var problem = archive.Archiver?.Problem;
            if (faults.IsLasting && problem is not null) return;
            if (world.Now >= deadline) world.Fail(Name, $"{why}. The leader's health says: {problem ?? "Healthy"}");
            world.RunFor(1.Seconds());
        }
    }

    async Task<string?> WhyNotRestorable(LogIndex due)
    {
        if (archive.Archiver?.Chain is not { } chain || chain.Next <= due) return $"entry {due} is not archived";
        if (archive.Catalog() is not { } catalog) return "the store lists no backup";
        if (catalog.IsForked && archive.Faults.Copy is null) return "a leader has reported a copy, and there is none";
        // While the leader's log is empty, a backup alone has everything.
        if (!chain.HasSegments && catalog.Ranges.Any(one => one.History == chain.History
            && one.Bases.Any(backup => backup.Index == chain.Next.Value - 1))) return null;
        try
        {
            var point = RaftRestorePoint.Latest with { Chain = chain.Id };
            var (range, last) = await new PointFinder(catalog, "the group").Find(point, default).NoContext();
            if (last < chain.Next.Value - 1) return $"chain {chain.Id} ends at {last}, not at {chain.Next.Previous}";
            var start = range.Bases[^1];
            if (start.Index < chain.Obsolete.Value) return $"the next build cannot replay the log from {start.Name}";
            if (archive.HasEntriesOfCopy(range, start.Index)) return $"chain {chain.Id} has entries of the copy";
            var entries = 0;
            await foreach (var page in range.Run!.Read(start.Index, last, default).NoContext()) entries += page.Count;
            return entries == last - start.Index + 1 ? null : $"chain {chain.Id} has only {entries} entries";
        }
        catch (Exception refused) when (refused is RaftBackupException or UnusableFileException)
        {
            return refused.Message;
        }
    }
}
