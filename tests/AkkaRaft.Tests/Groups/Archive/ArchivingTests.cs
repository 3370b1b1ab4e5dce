using AkkaRaft.Archive;
using static AkkaRaft.RaftRestorePoint;

namespace AkkaRaft.Tests.Groups.Archive;

public class Notes : TransactionalStateMachine
{
    public Notes()
    {
        Texts = Table<string, int>("accounts");
        Command((Open open) => Texts.TryAdd(open.Account, open.Balance));
    }

    protected Table<string, int> Texts { get; }
}

public sealed class NotesWithStep : Notes
{
    public NotesWithStep() => Migration(2, () => Texts["step"] = 2);
}

/// <summary>The build after it, which has dropped the step's code.</summary>
public sealed class NotesAfterStep : Notes
{
    public NotesAfterStep() => Version(2);
}

/// <summary>How nodes write the log archive through failovers, outages and losses.</summary>
public sealed class ArchivingTests
{
    [Fact, Slow]
    public async Task A_new_leader_continues_the_chain_although_the_store_was_down_and_all_took_snapshots()
    {
        await using var group = new ArchivedCluster(3, ArchivedCluster.ShortLog);
        await group.Start<Bank>(1, 2, 3);
        await group.Archived();
        await group.Cluster.Lead(1);
        await group.Archived();

        group.Store.Fault = FaultyStore.Down;
        var last = await OpenMany(group, 60);
        await Eventually.Holds("a follower's snapshot", async () =>
            (await group.Cluster.Groups[2].GetStatus()).Snapshot.Last?.Index.Value > last.Value - 20);
        await group.Stop(1);
        group.Store.Fault = null;
        await group.OpenAccounts("last");

        (await group.Open()).Ranges.ShouldHaveSingleItem();
        (await group.AccountsAt(Latest)).Split(' ').Length.ShouldBe(61);
        foreach (var node in (int[])[2, 3])
        {
            await Eventually.Holds($"node {node} compacts what is archived", async () =>
                (await group.Cluster.Groups[node].GetStatus()).BaseIndex.Value > last.Value - 20);
        }
    }

    [Fact, Slow]
    public async Task A_late_segment_of_a_deposed_leader_overlaps_and_is_applied_once()
    {
        await using var group = new ArchivedCluster(3);
        await group.Start<Bank>(1, 2, 3);
        await group.Archived();
        await group.Cluster.Lead(1);
        await group.OpenAccounts("ann", "bob");
        TaskCompletionSource began = new(), released = new();
        group.Store.WriteFault = (name, _) =>
            name.EndsWith(".segment", StringComparison.Ordinal) && began.TrySetResult()
                ? released.Task
                : Task.CompletedTask;

        var transfer = await group.Propose(new Transfer("ann", "bob", 1));
        await began.Task;
        await group.Cluster.Lead(2);
        await group.OpenAccounts("cy");
        var before = group.Segments.Count;
        released.SetResult();
        await Eventually.Holds("the late segment", () => group.Segments.Count > before);

        group.Segments.Count(file => Path.GetFileName(file).Split('+')[1] == $"{transfer}").ShouldBe(2);
        (await group.AccountsAt(Latest)).ShouldBe("ann=9 bob=11 cy=10");
    }

    [Fact]
    public async Task Two_leaders_that_each_began_a_chain_of_one_log_need_no_choice()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Bank>(1);
        await group.Archived();
        var ann = (await group.OpenAccounts("ann", "bob"))[0];
        await group.Stop();
        var folder = Path.GetFileName(Directory.GetDirectories(group.Folder).Single()) + "/";
        var segments = await SegmentName.List(group.Store, folder, 0, default);
        foreach (var name in segments.Where(one => one.Last <= ann.Value))
        {
            await SegmentFile.Write(group.Store, name with { Chain = "deposed" },
                await SegmentFile.Read(group.Store, name, default), default);
        }

        (await group.Open()).Ranges.Count.ShouldBe(2);
        (await group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10");
        (await group.AccountsAt(At(ann))).ShouldBe("ann=10");
        (await group.AccountsAt(Latest with { Chain = "deposed" })).ShouldBe("ann=10");
    }

    [Fact, Slow]
    public async Task A_long_outage_bounds_the_log_and_the_archive_continues_from_a_new_backup()
    {
        await using var group = new ArchivedCluster(1, ArchivedCluster.ShortLog);
        group.Plan = group.Plan with { ArchiveBytes = 2000 };
        await group.Start<Bank>(1);
        await group.Archived();
        var first = (await group.OpenAccounts("first"))[0];

        group.Store.Fault = FaultyStore.Down;
        await OpenMany(group, 80);
        await Eventually.Holds("a compaction", async () =>
            (await group.Cluster.Groups[1].GetStatus()).BaseIndex > first.Next);
        group.Store.Fault = null;
        await group.Archived();

        group.ArchiverOf(1).Gaps.ShouldBeGreaterThan(0);
        (await BackupName.List(group.Store, "", default)).Select(backup => backup.Time).ShouldBeUnique();
        (await group.AccountsAt(Latest)).Split(' ').Length.ShouldBe(81);
        (await group.AccountsAt(At(first))).ShouldBe("first=10");
        await group.Refuses(At(new LogIndex(first.Value + 2)));
    }

    [Fact]
    public async Task A_clean_stop_archives_the_last_writes()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Bank>(1);
        await group.Archived();
        // The regular upload is still in flight at the stop.
        TaskCompletionSource began = new();
        group.Store.WriteFault = (name, cancellation) =>
            name.EndsWith(".segment", StringComparison.Ordinal) && began.TrySetResult()
                ? FaultyStore.Hangs(name, cancellation)
                : Task.CompletedTask;
        await group.Propose(new Open("ann", 10));
        await began.Task;
        await group.Propose(new Open("bob", 10));

        await group.Stop();

        (await group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10");
    }

    [Fact, Slow]
    public async Task So_does_that_of_a_leader_that_has_not_yet_found_its_chain()
    {
        await using var group = new ArchivedCluster(3);
        await group.Start<Bank>(1, 2, 3);
        await group.Archived();
        await group.Cluster.Lead(1);
        await group.OpenAccounts("ann");
        // Only the listing at the stop, which cannot be canceled, returns.
        group.Store.Fault = (name, cancellation) => name.EndsWith('/') && cancellation.CanBeCanceled
            ? FaultyStore.Hangs(name, cancellation)
            : Task.CompletedTask;
        await group.Stop(1);
        await group.Cluster.Lead(2);
        await group.Propose(new Open("bob", 10));

        await group.Stop(3);
        await group.Stop(2);

        (await group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10");
    }

    [Fact, Slow]
    public async Task A_stop_retries_the_upload_that_has_hung_since_the_step_down()
    {
        await using var group = new ArchivedCluster(3);
        // Only node 1 reaches the store.
        group.Plan = group.Plan with { Store = new FaultyStore(group.Store) { Fault = FaultyStore.Down } };
        var others = group.Start<Bank>(2, 3);
        group.Plan = group.Plan with { Store = group.Store };
        await Task.WhenAll(others, group.Start<Bank>(1));
        await group.Cluster.Lead(1);
        await group.OpenAccounts("ann");
        TaskCompletionSource listing = new();
        group.Store.Fault = (name, cancellation) =>
        {
            if (!name.EndsWith('/')) return FaultyStore.Down(name, cancellation);
            listing.TrySetResult();
            return FaultyStore.Hangs(name, cancellation);
        };
        await group.Propose(new Open("bob", 10));
        await group.Cluster.Lead(2);
        await listing.Task;
        group.Store.Fault = null;

        foreach (var node in (int[])[1, 2, 3]) await group.Stop(node);

        (await group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10");
    }

    [Fact, Slow]
    public async Task A_store_that_hangs_delays_neither_the_start_nor_writes_nor_the_stop()
    {
        await using var group = new ArchivedCluster();
        group.Store.Fault = FaultyStore.Hangs;

        await group.Start<Bank>(1);
        await OpenMany(group, 3);
        await group.Stop();

        Directory.Exists(group.Folder).ShouldBeFalse();
    }

    [Fact]
    public async Task After_a_total_loss_latest_demands_a_choice_and_the_old_history_is_never_pruned()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Bank>(1);
        await group.OpenAccounts("ann");
        await group.Stop();
        var (lost, files) = ((await group.Open()).Ranges.Single(), group.Segments.Concat(group.Backups).ToList());

        group.Cluster.DeleteFolderOf(1);
        group.Plan = group.Plan with { Keep = 1, After = time => time.AddSeconds(1) };
        await group.Start<Bank>(1);
        await OpenMany(group, 20);
        await group.Archived();
        await Eventually.Holds("a pruned segment", () => !group.Segments.Except(files).Any(
            file => Path.GetFileName(file).Split('+')[1] == "1"));
        await group.Stop();

        files.ShouldAllBe(file => File.Exists(file));
        (await group.Refuses(Latest)).Message.ShouldContain("name the chain");
        (await group.AccountsAt(Latest with { Chain = lost.Chain })).ShouldBe("ann=10");
    }

    [Fact]
    public async Task Latest_demands_a_choice_also_before_a_new_history_has_its_first_backup()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Bank>(1);
        await group.OpenAccounts("ann");
        await group.Stop();

        group.Cluster.DeleteFolderOf(1);
        group.Store.Fault = (name, cancellation) => name.EndsWith(".backup", StringComparison.Ordinal)
            ? FaultyStore.Down(name, cancellation)
            : Task.CompletedTask;
        await group.Start<Bank>(1);
        await Eventually.Holds("a segment", () => group.ArchiverOf(1).Chain is { HasSegments: true });
        group.Skipped = LogArchiver.MaxLag;

        await Eventually.Holds("a problem", () => group.ArchiverOf(1).Problem?.Contains("waits for a backup") == true);
        (await group.Refuses(Latest)).Message.ShouldContain("name the chain");
        await OpenMany(group, 10);
        var old = (await group.Open()).Ranges.Single().Last;
        await Eventually.Holds("the same index", () => group.ArchiverOf(1).Chain?.Next > old);
        (await group.Refuses(At(old))).Message.ShouldContain("name the chain");
    }

    [Fact, Slow]
    public async Task A_leader_whose_log_begins_at_the_archives_end_continues_the_chain()
    {
        await using var group = new ArchivedCluster(3, ArchivedCluster.ShortLog);
        await group.Start<Bank>(1, 2, 3);
        await group.Archived();
        await group.Cluster.Lead(1);
        await group.Stop(3);
        await OpenMany(group, 30);
        await group.Archived();
        await group.Client.Backup(group.Cluster.FileNamed("snapshot"), new() { From = new NodeId("1") });
        await group.Start<Bank>(3);

        await group.Cluster.Lead(3);
        await group.OpenAccounts("last");

        (await group.Open()).Ranges.ShouldHaveSingleItem();
    }

    [Fact, Slow]
    public async Task A_new_leader_reports_the_lag_of_an_outage_that_began_before_it()
    {
        await using var group = new ArchivedCluster(3);
        await group.Start<Bank>(1, 2, 3);
        await group.Archived();
        await group.Cluster.Lead(1);
        await group.OpenAccounts("ann", "bob");
        group.Store.Fault = FaultyStore.Down;
        await OpenMany(group, 1);
        await group.Stop(1);
        await group.Cluster.Lead(2);
        group.Skipped = TimeSpan.FromHours(1);

        await group.Cluster.Lead(3);

        await Eventually.Holds("an hour's lag", () => group.ArchiverOf(3).Lag >= TimeSpan.FromHours(1));
        await Eventually.Holds("no lag at a follower", () => group.ArchiverOf(2).Problem is null);
    }

    [Fact]
    public async Task After_all_disks_were_rolled_back_the_same_history_gets_a_new_chain()
    {
        await using var group = new ArchivedCluster();
        var (data, copy) = (group.Cluster.FileNamed("1"), group.Cluster.FileNamed("copy"));
        await group.Start<Bank>(1);
        await group.OpenAccounts("ann");
        await group.Stop();
        group.CopyDataTo(copy);

        await group.Start<Bank>(1);
        var lost = (await group.OpenAccounts("lost"))[0];
        await group.Stop();
        var old = (await group.Open()).Ranges.Single();
        group.Cluster.DeleteFolderOf(1);
        Directory.Move(copy, data);
        // It passes the old chain's end before it looks at the store.
        group.Store.Fault = FaultyStore.Down;
        await group.Start<Bank>(1);
        await OpenMany(group, 5);
        group.Store.Fault = null;
        await group.Archived();

        var fork = (await group.Open()).Ranges.Single(range => range.Chain != old.Chain);
        fork.History.ShouldBe(old.History);
        await group.Refuses(Latest);
        (await group.AccountsAt(At(lost) with { Chain = old.Chain })).ShouldBe("ann=10 lost=10");
        (await group.AccountsAt(Latest with { Chain = fork.Chain })).ShouldNotContain("lost");
    }

    [Fact]
    public async Task Retention_deletes_only_the_segments_before_the_oldest_backup()
    {
        await using var group = new ArchivedCluster();
        var isDue = false;
        group.Plan = group.Plan with { After = time => isDue ? time.AddSeconds(1) : DateTimeOffset.MaxValue };
        await group.Start<Bank>(1);
        await group.Archived();
        var opened = await group.OpenAccounts("ann", "bob");
        var early = group.SegmentWith(opened[0]);

        isDue = true;
        await Eventually.Holds("a deleted segment", () => !File.Exists(early));
        await group.OpenAccounts("cy");
        await group.Stop();

        (await group.Open()).Problems.ShouldBeEmpty();
        (await group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10 cy=10");
        await group.Refuses(At(opened[0]));
    }

    [Fact]
    public async Task A_migration_gets_a_base_after_it_so_that_a_later_build_can_fold()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Notes>(1);
        await group.Archived();
        var before = (await group.OpenAccounts("ann"))[0];
        await group.Stop();

        await group.Start<NotesWithStep>(1);
        await Eventually.Holds("another backup", () => group.Backups.Count > 1);
        await group.OpenAccounts("bob");

        (await group.Open()).Ranges.ShouldHaveSingleItem();
        await group.Fold<NotesAfterStep>(Latest);
        (await group.RowsInTarget()).ShouldBe("ann=10 bob=10 step=2");
        await group.Fold<NotesAfterStep>(At(before));
        (await group.RowsInTarget()).ShouldBe("ann=10");
    }

    static async Task<LogIndex> OpenMany(ArchivedCluster group, int count)
    {
        var last = LogIndex.Zero;
        for (var i = 0; i < count; i++) last = await group.Propose(new Open($"a{i}", i));
        return last;
    }
}
