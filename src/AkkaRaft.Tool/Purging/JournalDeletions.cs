namespace AkkaRaft.Tool;

/// <summary>A journal hides deleted events at once, and removes their rows in the background.</summary>
internal static class JournalDeletions
{
    /// <summary>It has a row for each persistence id with such events.</summary>
    const string Pending = "deletions";

    static readonly string[] TablesOfJournal = ["heads", "event index", Pending];

    /// <summary>Waits until the events that are deleted now are gone. Any other group needs no wait.</summary>
    /// <exception cref="RaftException">They are not gone in time, or the group has no leader.</exception>
    public static async Task AwaitEnd(RaftClient client, TimeSpan timeout)
    {
        var tables = await client.Inspector.ListTables();
        if (TablesOfJournal.Except(tables.Select(table => table.Name)).Any()) return;

        var (deadline, left) = (client.Channel.DeadlineOf(timeout), await Ids(client));
        using var progress = new SqlProgress(StderrLogger.Say, TimeProvider.System);
        progress.Show(() => $"waiting for the journal to remove the deleted events of {left.Count} actors");
        for (; left.Count > 0; left.IntersectWith(await Ids(client)))
        {
            var leader = await client.Status.GetLeaderStatus(client.Channel.DeadlineOf(null), default);
            if (leader.Actions.HeldTimers > 0 || client.Channel.Now >= deadline)
                throw new QueryFailedException($"The journal still has deleted events of {left.Count} actors. Nothing "
                    + "was changed. If akkaraft holds lists its timer, release that. Then run purge again.");
            await client.Channel.Pause(default);
        }
    }

    static async Task<HashSet<string>> Ids(RaftClient client) =>
        await client.Inspector.Rows(Pending).Select(row => row.Key).ToHashSetAsync();
}
