using static AkkaRaft.RaftRestorePoint;

namespace AkkaRaft.Tests.Groups.Archive;

public sealed class RetentionTests : IAsyncLifetime
{
    static readonly TimeSpan Period = TimeSpan.FromHours(1);

    readonly ArchivedCluster _group = new();

    public RetentionTests() => _group.Plan = _group.Plan with { After = time => time + Period };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _group.DisposeAsync();

    /// <summary>With fewer backups, the segments that the next audit needs would cover the oldest one too.</summary>
    [Fact]
    public async Task The_oldest_of_several_retained_backups_keeps_its_segments()
    {
        _group.Plan = _group.Plan with { Keep = 4 };
        await _group.Start<Bank>(1);
        await _group.Archived();
        var expiring = _group.Backups.Single();
        await TakeBackups("ann");
        var bob = (await _group.OpenAccounts("bob"))[0];

        await TakeBackups("cy", "dan", "eve");
        await Eventually.Holds("an expired backup", () => !File.Exists(expiring));
        await _group.Stop();

        (await _group.AccountsAt(At(bob))).ShouldBe("ann=10 bob=10");
    }

    [Fact]
    public async Task Foreign_files_stay_and_do_not_stop_it()
    {
        await _group.Start<Bank>(1);
        var early = _group.SegmentWith((await _group.OpenAccounts("ann"))[0]);
        string[] names = [".DS_Store", "0 notes.txt", $"._{Path.GetFileName(early)}"];
        var foreign = names.Select(name => Path.Combine(Path.GetDirectoryName(early)!, name)).ToList();
        foreign.ForEach(file => File.WriteAllText(file, ""));

        await TakeBackups("bob", "cy");

        await Eventually.Holds("a deleted segment", () => !File.Exists(early));
        foreign.ShouldAllBe(file => File.Exists(file));
    }

    [Fact]
    public async Task A_denied_deletion_is_logged_as_such_and_stops_neither_backups_nor_other_deletions()
    {
        const string Unfinished = "test+default+20200101T000000Z+1.backup.0.partial";
        await _group.Start<Bank>(1);
        var early = _group.SegmentWith((await _group.OpenAccounts("ann"))[0]);
        var first = Path.GetFileName(_group.Backups[0]);
        _group.Store.Locks = name => name == first || name == Unfinished;
        await File.WriteAllTextAsync(Path.Combine(_group.Folder, Unfinished), "");

        await TakeBackups("bob", "cy");

        await Eventually.Holds("a deleted segment", () => !File.Exists(early));
        await _group.Logs($"could not delete {Unfinished}");
    }

    [Fact]
    public async Task The_segments_of_a_backup_that_is_away_stay_until_it_would_have_expired()
    {
        _group.Plan = _group.Plan with { Keep = 3 };
        await _group.Start<Bank>(1);
        await _group.Archived();
        var ann = (await _group.OpenAccounts("ann", "bob"))[0];
        var (backup, away) = (_group.Backups.Single(), _group.Cluster.FileNamed("away"));

        File.Move(backup, away);
        await Eventually.Holds("a gap", () => _group.ArchiverOf(1).Gaps > 0);
        await TakeBackups("cy");
        await _group.Stop();
        File.Move(away, backup);

        (await _group.AccountsAt(At(ann))).ShouldBe("ann=10");
    }

    [Theory, InlineData(true, true), InlineData(true, false), InlineData(false, true), Slow]
    public async Task A_lower_Keep_frees_a_full_folder(bool hasArchive, bool isBackupDue)
    {
        _group.Plan = _group.Plan with { Keep = 7 };
        await _group.Start<Bank>(1);
        await _group.Archived();
        await TakeBackups("ann", "bob");
        await _group.Stop();
        var oldest = _group.Backups[0];

        _group.Store.WriteFault = (_, _) =>
            File.Exists(oldest) ? throw new IOException("It is full.") : Task.CompletedTask;
        _group.Plan = _group.Plan with { Keep = 1, ArchiveBytes = hasArchive ? 1 << 20 : 0 };
        await _group.Start<Bank>(1);
        if (hasArchive) await _group.Logs("It is full");
        _group.Skipped += isBackupDue ? Period : Period / 10;

        await Eventually.Holds("free space", () => !File.Exists(oldest));
    }

    [Fact, Slow]
    public async Task A_copy_of_the_disks_deletes_nothing_of_the_original_chain_even_if_that_is_idle()
    {
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("ann");
        await _group.Stop();
        _group.CopyDataTo(_group.Cluster.FileNamed("copy"));
        await _group.Start<Bank>(1);
        await TakeBackups("bob");
        var original = _group.ArchiverOf(1).Chain!.Id;
        await _group.Stop();
        var files = _group.Segments.Concat(_group.Backups).ToList();

        _group.Cluster.DeleteFolderOf(1);
        Directory.Move(_group.Cluster.FileNamed("copy"), _group.Cluster.FileNamed("1"));
        _group.Plan = _group.Plan with { Keep = 1 };
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("t1", "t2", "t3", "t4", "t5", "t6");
        var own = _group.Segments.Except(files).First();
        await TakeBackups("t7", "t8", "t9");
        await Eventually.Holds("the copy's own retention", () => !File.Exists(own));
        await _group.Stop();

        files.ShouldAllBe(file => File.Exists(file));
        (await _group.Refuses(Latest)).Message.ShouldContain("name the chain");
        (await _group.AccountsAt(Latest with { Chain = original })).ShouldBe("ann=10 bob=10");
        await _group.Logs("deletes only the files of its own chain");
    }

    [Fact]
    public async Task A_copy_that_has_continued_the_original_chain_deletes_nothing_from_before_the_fork()
    {
        var (data, production) = (_group.Cluster.FileNamed("1"), _group.Cluster.FileNamed("production"));
        await _group.Start<Bank>(1);
        await _group.Archived();
        await TakeBackups("ann");
        await _group.Stop();
        var files = _group.Segments.Concat(_group.Backups).ToList();
        _group.CopyDataTo(production);
        // The copy runs first, and production notices it.
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("t1");
        await _group.Stop();
        Directory.Move(data, _group.Cluster.FileNamed("copy"));
        Directory.Move(production, data);
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("bob");
        await _group.Stop();

        _group.Cluster.DeleteFolderOf(1);
        Directory.Move(_group.Cluster.FileNamed("copy"), data);
        _group.Plan = _group.Plan with { Keep = 1 };
        await _group.Start<Bank>(1);
        var own = _group.SegmentWith((await _group.OpenAccounts("t2", "t3", "t4", "t5"))[^1]);
        await TakeBackups("t6", "t7", "t8");
        await Eventually.Holds("the copy's own retention", () => !File.Exists(own));

        files.ShouldAllBe(file => File.Exists(file));
    }

    // Each backup follows the opening of one account.
    async Task TakeBackups(params string[] accounts)
    {
        foreach (var account in accounts)
        {
            var opened = (await _group.OpenAccounts(account))[0];
            _group.Skipped += Period;
            await Eventually.Holds($"a base with {account}", () => _group.ArchiverOf(1).Chain?.Base >= opened);
        }
    }
}
