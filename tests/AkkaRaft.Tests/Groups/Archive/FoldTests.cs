using AkkaRaft.Archive;
using static AkkaRaft.RaftRestorePoint;

namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>A build whose handler was edited without a new version.</summary>
public sealed class GenerousBank : Bank
{
    protected override int BalanceOf(string account) => Accounts[account] + 1;
}

/// <summary>A build that refuses what the group has applied.</summary>
public sealed class StrictBank : Bank
{
    protected override int BalanceOf(string account) => throw new InvalidOperationException("Transfers are off.");
}

/// <summary>What a fold restores from an archive, and what it refuses.</summary>
public sealed class FoldTests : IAsyncLifetime
{
    readonly ArchivedCluster _group = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task A_point_by_index_or_time_becomes_a_backup_from_which_a_new_cluster_serves(string store)
    {
        _group.Cluster.Configure($"akka.raft.table-store = {store}");
        await Begin();
        var opened = await _group.OpenAccounts("ann", "bob", "cy");
        var bob = await (await _group.Open()).Entries(await OnlyChain(), opened[1]).FirstAsync();
        await _group.Stop();

        (bob.Id.Index, bob.Type).ShouldBe((opened[1], typeof(Open).FullName));
        (await _group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10 cy=10");
        (await _group.AccountsAt(At(bob.Time))).ShouldBe("ann=10 bob=10");
        (await _group.AccountsAt(At(bob.Time.AddMilliseconds(-1)))).ShouldBe("ann=10");
        (await _group.AccountsAt(At(opened[2].Previous))).ShouldBe("ann=10 bob=10");

        await using var restored = new LocalCluster(1, "restored", "akka.raft.client.request-timeout = 60s");
        await restored.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, _group.Target);
            return node.Report;
        });
        (await restored.Start<Bank>(1).Query(new Balances())).ShouldBe("[ann, 10][bob, 10]");
    }

    [Fact]
    public async Task A_point_between_two_commands_of_one_run_has_only_the_first()
    {
        await Begin();
        var opened = await Task.WhenAll(Enumerable.Range(10, 50).Select(i => _group.Propose(new Open($"a{i}", 10))));
        await _group.Archived();
        await _group.Stop();
        var point = _group.FirstOfEachRun().First();

        var accounts = await _group.AccountsAt(At(point));

        var expected = Enumerable.Range(10, 50).Where(i => opened[i - 10] <= point).Select(i => $"a{i}=10");
        accounts.ShouldBe(string.Join(' ', expected));
        opened.ShouldContain(point.Next);
    }

    [Fact]
    public async Task A_point_among_the_fragments_of_a_large_command_has_none_of_it()
    {
        _group.Cluster.Configure("akka.raft { max-command-size = 4KiB, max-payload-size = 1MiB }");
        await Begin();
        var attached = await _group.Propose(new Attach("scan", new byte[20_000]));
        await _group.Archived();

        await _group.Fold<Bank>(At(new LogIndex(attached.Value - 2)));
        (await _group.RowsInTarget("files")).ShouldBeEmpty();
        await _group.Fold<Bank>(At(attached));
        (await _group.RowsInTarget("files")).ShouldStartWith("scan=");
    }

    [Fact]
    public async Task A_fixed_build_skips_a_command_whose_failure_is_recorded_after_the_point()
    {
        await Begin();
        await _group.OpenAccounts("ann");
        await Should.ThrowAsync<CommandFailedException>(_group.Propose(new Transfer("ann", "nobody", 3)));
        await _group.Archived();
        var failed = await (await _group.Open()).Entries(await OnlyChain()).SingleAsync(one => one.Failure is not null);

        var result = await _group.Fold<FixedBank>(At(failed.Id.Index));

        (await _group.RowsInTarget()).ShouldBe("ann=10");
        result.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_corrupt_failure_record_after_the_point_is_not_ignored()
    {
        await Begin();
        await _group.OpenAccounts("ann");
        await Should.ThrowAsync<CommandFailedException>(_group.Propose(new Transfer("ann", "nobody", 3)));
        await _group.Archived();
        await _group.Stop();
        var record = (await _group.SplitSegments()).Single(segment => segment.Failed > 0);
        File.WriteAllText(_group.SegmentWith(new LogIndex(record.Last)), "corrupt");

        (await _group.Refuses(At(new LogIndex(record.Failed)))).Message.ShouldContain("a fixed build would apply");
    }

    [Fact]
    public async Task A_handler_that_throws_only_in_the_fold_is_an_error_once_the_leader_would_have_recorded_it()
    {
        await Begin();
        await _group.OpenAccounts("ann", "bob");
        var transfer = At(await _group.Propose(new Transfer("ann", "bob", 3)));
        await _group.Archived();
        (await _group.Fold<StrictBank>(transfer)).Warnings.ShouldHaveSingleItem().ShouldContain("Transfers are off");

        _group.Skipped = TimeSpan.FromSeconds(11);
        await _group.OpenAccounts("cy");

        (await Should.ThrowAsync<RaftBackupException>(_group.Fold<StrictBank>(transfer)))
            .Failure.ShouldBe(RaftBackupFailure.NotReplayable);
    }

    [Fact]
    public async Task An_edited_handler_is_found_at_a_state_check()
    {
        await Begin();
        await _group.OpenAccounts("ann", "bob");
        await _group.Propose(new Transfer("ann", "bob", 3));
        await _group.Client.Verify();
        await _group.Archived();

        var refused = await Should.ThrowAsync<RaftBackupException>(_group.Fold<GenerousBank>(Latest));
        refused.Failure.ShouldBe(RaftBackupFailure.NotReplayable);
        File.Exists(_group.Target).ShouldBeFalse();
        (await _group.Fold<GenerousBank>(Latest, acceptsChange: true)).Warnings.ShouldHaveSingleItem()
            .ShouldContain("the state differs");
        (await _group.AccountsAt(Latest)).ShouldBe("ann=7 bob=13");
    }

    [Fact]
    public async Task Another_kind_of_machine_is_refused()
    {
        await Begin();
        await _group.OpenAccounts("ann");

        (await Should.ThrowAsync<RaftBackupException>(_group.Fold<Tally>(Latest)))
            .Failure.ShouldBe(RaftBackupFailure.NotReplayable);
    }

    [Theory, InlineData("deleted"), InlineData("truncated"), InlineData("flipped"), InlineData("replaced"), Slow]
    public async Task An_unusable_segment_gets_an_error_with_the_ranges_and_no_file(string fault)
    {
        await Begin();
        var opened = await _group.OpenAccounts("ann", "bob", "cy");
        await _group.Stop();
        var (file, range) = (_group.SegmentWith(opened[1]), (await _group.Open()).Ranges.ShouldHaveSingleItem());
        var bytes = File.ReadAllBytes(fault == "replaced" ? _group.SegmentWith(opened[2]) : file);
        if (fault == "flipped") bytes[^20] ^= 1;
        File.WriteAllBytes(file, fault == "truncated" ? bytes[..^9] : bytes);
        if (fault == "deleted") File.Delete(file);

        foreach (var point in new[] { At(opened[1]), At(opened[2]), At(range.LastTime), Latest })
        {
            var message = (await _group.Refuses(point)).Message;
            message.ShouldContain($"no usable segment has the entries {opened[0].Next} to ");
            message.ShouldMatch($@"ranges can be restored:\n  index {range.First} at \S+ to {opened[0]} at [^\n]+$");
        }

        (await _group.AccountsAt(At(opened[0]))).ShouldBe("ann=10");
    }

    [Fact]
    public async Task A_flipped_bit_anywhere_in_a_segment_is_noticed()
    {
        await Begin();
        var file = _group.SegmentWith((await _group.OpenAccounts("ann"))[0]);
        await _group.Stop();
        var folder = Path.GetFileName(Path.GetDirectoryName(file)) + "/";
        var name = (await SegmentName.List(_group.Store, folder, 0, default))
            .Single(segment => $"{segment}" == folder + Path.GetFileName(file));
        var bytes = File.ReadAllBytes(file);

        foreach (var place in Enumerable.Range(0, bytes.Length))
        {
            File.WriteAllBytes(file, [.. bytes[..place], (byte)(bytes[place] ^ 1), .. bytes[(place + 1)..]]);
            await Should.ThrowAsync<UnusableFileException>(SegmentFile.Read(_group.Store, name, default));
        }
    }

    [Fact]
    public async Task A_point_outside_the_archive_gets_an_error_with_the_ranges_and_no_file()
    {
        await Begin();
        await _group.OpenAccounts("ann");
        await _group.Stop();
        var range = (await _group.Open()).Ranges.ShouldHaveSingleItem();

        foreach (var point in new[]
        {
            At(range.First.Previous), At(range.Last.Next), At(range.FirstTime.AddSeconds(-1)),
            At(range.LastTime.AddSeconds(1)), Latest with { Chain = "other" },
        })
        {
            var refused = await _group.Refuses(point);
            refused.Failure.ShouldBe(RaftBackupFailure.NotInArchive);
            refused.Message.ShouldStartWith("The archive of group default of cluster test cannot");
            refused.Message.ShouldEndWith($"\n  {range}");
        }

        (await _group.Refuses(At(range.LastTime.AddSeconds(1)))).Message.ShouldContain("use --latest");
        (await Should.ThrowAsync<RaftBackupException>(RaftArchive.Open(_group.Store, new ClusterId("other"))))
            .Message.ShouldContain("none of cluster other");
    }

    [Fact]
    public async Task The_latest_point_of_backups_without_a_log_gets_a_warning()
    {
        await Begin();
        await _group.OpenAccounts("ann");
        await _group.Stop();
        _group.Segments.ForEach(File.Delete);

        (await _group.Fold<Bank>(Latest)).Warnings.ShouldHaveSingleItem().ShouldContain("lacks all later writes");
    }

    [Fact]
    public void A_location_is_not_taken_for_the_path_of_a_file()
    {
        Should.Throw<RaftBackupException>(() => RaftStoredData.Open("s3://a/b")).Message.ShouldContain("must be local");
        Should.Throw<RaftBackupException>(() => AkkaRaft.Backups.BackupFileTarget.Open("s3://a/b", overwrite: false));
    }

    [Fact]
    public async Task A_base_counts_by_its_content_and_an_older_one_replaces_a_corrupt_one()
    {
        await Begin();
        var opened = await _group.OpenAccounts("ann", "bob");
        // Its name claims an earlier index than it has.
        var newer = Path.Combine(_group.Folder, $"test+default+20200101T000000Z+{opened[0]}.backup");
        await _group.Client.Backup(newer);
        await _group.OpenAccounts("cy");
        await _group.Stop();

        (await _group.AccountsAt(At(opened[0]))).ShouldBe("ann=10");
        (await _group.Fold<Bank>(Latest)).Base.ShouldBe(Path.GetFileName(newer));

        var bytes = File.ReadAllBytes(newer);
        bytes[^1] ^= 1;
        File.WriteAllBytes(newer, bytes);
        (await _group.Fold<Bank>(Latest)).Warnings.ShouldHaveSingleItem().ShouldContain("is corrupt");
        (await _group.RowsInTarget()).ShouldBe("ann=10 bob=10 cy=10");
    }

    [Theory, InlineData(24), InlineData(-24)]
    public async Task Times_that_a_wrong_clock_has_frozen_need_an_index(int hours)
    {
        await Begin();
        var first = (await _group.OpenAccounts("ann"))[0];
        await Restart(TimeSpan.FromHours(hours));
        var wrong = (await _group.OpenAccounts("bob"))[0];
        await Restart(TimeSpan.Zero);
        var between = DateTimeOffset.UtcNow;
        await _group.OpenAccounts("cy");
        var ann = await (await _group.Open()).Entries(await OnlyChain(), first).FirstAsync();

        // Either bob seems to be a day later, or as early as ann.
        (await _group.Refuses(At(hours > 0 ? between : ann.Time))).Message.ShouldContain("Name an index");
        (await _group.AccountsAt(At(wrong))).ShouldBe("ann=10 bob=10");

        async Task Restart(TimeSpan clockError)
        {
            await _group.Stop();
            _group.ClockError = clockError;
            await Begin();
        }
    }

    async Task Begin()
    {
        await _group.Start<Bank>(1);
        await _group.Archived();
    }

    async Task<string> OnlyChain() => (await _group.Open()).Ranges.ShouldHaveSingleItem().Chain;
}
