using AkkaRaft.Archive;
using static AkkaRaft.RaftRestorePoint;

namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>A file that cannot be read stops only the work that needs it, and never makes a fold end early.</summary>
public sealed class UnreadableFileTests : IAsyncLifetime
{
    readonly ArchivedCluster _group = new();
    string _older = "", _newer = "";

    public async Task InitializeAsync()
    {
        await _group.Start<Bank>(1);
        await _group.Archived();
        await _group.OpenAccounts("ann");
        var backup = await _group.Client.Backup(_group.Target);
        await _group.OpenAccounts("bob");
        await _group.Stop();
        _older = Path.GetFileName(_group.Backups[0]);
        _newer = BackupName.Of(backup.Cluster, backup.Group, DateTimeOffset.UnixEpoch, backup.LastEntry.Index);
        File.Move(_group.Target, PathOf(_newer));
    }

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Fact]
    public async Task An_old_backup_is_skipped_with_a_warning()
    {
        Deny(_older);

        (await Open()).IsIntact.ShouldBeTrue();
        (await Fold(await Open(), Latest)).Warnings.ShouldHaveSingleItem().ShouldContain(_older);
        (await _group.RowsInTarget()).ShouldBe("ann=10 bob=10");
    }

    [Fact]
    public async Task The_entries_of_a_chain_can_be_read_without_any_of_its_backups()
    {
        Deny(".backup");

        var archive = await Open();

        archive.IsIntact.ShouldBeFalse();
        (await archive.Entries(archive.Chains.Single()).CountAsync(entry => entry.Type == typeof(Open).FullName))
            .ShouldBeGreaterThanOrEqualTo(2);
    }

    [Fact]
    public async Task An_index_needs_its_chain_if_another_chain_with_that_index_has_an_unreadable_base()
    {
        var last = (await Open()).Ranges[0].Last;
        foreach (var name in await _group.SplitSegments())
        {
            var entry = (await SegmentFile.Read(_group.Store, name, default))[0];
            await SegmentFile.Write(_group.Store, name with { Chain = "other" },
                [entry with { Time = entry.Time.AddHours(1) }], default);
        }

        Deny(_older);

        (await Refusal(await Open(), At(last))).ShouldContain("--chain");
    }

    [Fact]
    public async Task An_older_base_replaces_one_that_has_become_unreadable()
    {
        var archive = await Open();
        Deny(_newer);

        (await Fold(archive, Latest)).Base.ShouldBe(_older);
        (await _group.RowsInTarget()).ShouldBe("ann=10 bob=10");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_latest_point_is_refused_without_its_last_segment(bool isOutage)
    {
        var (archive, last) = (await Open(), Path.GetFileName(_group.Segments[^1]));
        Deny(last, isOutage);

        (await Refusal(archive, Latest)).ShouldContain(last);
        archive.Problems.Count.ShouldBe(isOutage ? 0 : 1);
    }

    [Fact]
    public async Task A_second_attempt_does_not_take_an_older_backup_for_the_latest_point()
    {
        _group.Segments.ForEach(File.Delete);
        var archive = await Open();
        File.Delete(PathOf(_newer));

        for (var attempt = 0; attempt < 2; attempt++) (await Refusal(archive, Latest)).ShouldContain(_newer);
    }

    [Fact]
    public async Task A_later_backup_with_fewer_entries_shows_another_log_even_if_it_is_unusable()
    {
        await File.WriteAllTextAsync(PathOf("test+default+21000101T000000Z+1.backup"), "corrupt");

        (await Refusal(await Open(), Latest)).ShouldContain("--chain");
    }

    [Fact]
    public async Task A_folder_that_cannot_be_listed_stops_only_the_folds_that_may_need_it()
    {
        var own = Path.GetFileName(Directory.GetDirectories(_group.Folder).Single());
        var other = Directory.CreateDirectory(PathOf("test+default+0000000000000001.archive")).Name;

        Deny(other);
        var archive = await Open();
        (await Refusal(archive, Latest)).ShouldContain(other);
        await Fold(archive, Latest with { Chain = archive.Ranges[^1].Chain });
        (await _group.RowsInTarget()).ShouldBe("ann=10 bob=10");

        Deny(own);
        archive = await Open();
        (await Refusal(archive, Latest with { Chain = archive.Ranges[^1].Chain })).ShouldContain(own);
    }

    [Fact]
    public async Task The_metadata_file_of_macOS_is_not_the_backup_of_another_cluster()
    {
        await File.WriteAllTextAsync(PathOf($"._{_older}"), "attributes");

        (await Open()).Problems.ShouldBeEmpty();
    }

    [Fact, Slow]
    public async Task No_damage_to_a_backup_looks_like_an_outage()
    {
        var bytes = await File.ReadAllBytesAsync(PathOf(_older));

        foreach (var damaged in Enumerable.Range(0, bytes.Length).SelectMany(place =>
            (byte[][])[bytes[..place], [.. bytes[..place], (byte)~bytes[place], .. bytes[(place + 1)..]]]))
        {
            File.Delete(PathOf(_older));
            await File.WriteAllBytesAsync(PathOf(_older), damaged);
            if (await Record.ExceptionAsync(() => BaseBackup.Read(_group.Store, _older, default)) is { } failure)
                failure.ShouldBeOfType<RaftBackupException>($"{failure}");
        }
    }

    string PathOf(string name) => Path.Combine(_group.Folder, name);

    void Deny(string file, bool isOutage = false) => _group.Store.Fault = (name, _) =>
        name.Contains(file, StringComparison.Ordinal)
            ? throw new IOException("Refused.", isOutage ? null : new UnauthorizedAccessException())
            : Task.CompletedTask;

    Task<RaftArchive> Open() => RaftArchive.Open(_group.Store);

    Task<RaftFoldResult> Fold(RaftArchive archive, RaftRestorePoint point) => _group.Cluster.Offline(1, (system, _) =>
        archive.Fold(system, Props.Create<Bank>(), point, _group.Target, new() { Overwrite = true }));

    async Task<string> Refusal(RaftArchive archive, RaftRestorePoint point) =>
        (await Should.ThrowAsync<RaftBackupException>(Fold(archive, point))).Message;
}
