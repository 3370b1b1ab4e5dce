namespace AkkaRaft.Tests.Groups;

public sealed class RestoreTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly LocalCluster _old = new(3);
    readonly LocalCluster _new = new(3, cluster: "restored");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _old.DisposeAsync();
        await _new.DisposeAsync();
    }

    [Fact, Slow]
    public async Task A_new_cluster_has_all_of_the_backup_and_accepts_writes()
    {
        var backup = await Backup(3);
        var begin = new Term(RaftBackup.Verify(backup).LastEntry.Term.Value + ManualRecovery.TermsAhead);

        foreach (var node in new[] { 1, 2, 3 })
        {
            var restored = await Restore(node, backup);
            restored.Term.ShouldBe(begin);
            restored.SnapshotLast.ShouldBe(restored.LastEntry);
            restored.Cluster.ShouldBe(new ClusterId("restored"));
            restored.Configuration.Voters.Count().ShouldBe(3);
        }

        foreach (var node in new[] { 1, 2, 3 }) _new.Start(node);
        (await _new.Groups[1].Query<long>(new HowMany(), timeout: Patience)).ShouldBe(3);
        (await _new.Groups[2].Propose<long>(new Increase(1), Patience)).ShouldBe(4);
        await Eventually.Holds("the log names the storages of all", async () =>
            (await _new.Groups[1].Client.GetConfiguration(Patience)).Members.All(member => member.Storage is not null),
                Patience);

        (await _new.Groups[1].GetStatus())
            .LastEntry.Term.ShouldBeGreaterThan(begin, "no entry has the id of one that the old cluster still writes");

        (await _old.Groups[1].Query<long>(new HowMany(), timeout: Patience)).ShouldBe(3);
    }

    [Fact]
    public async Task One_restored_node_is_enough_and_others_are_added_to_it()
    {
        var backup = await Backup(2);
        await Restore(1, backup, settings => settings.WithMembers(Member(1)));

        var first = _new.Start(1, settings => settings.WithMembers(Member(1)));
        (await first.Query<long>(new HowMany(), timeout: Patience)).ShouldBe(2);
        var second = _new.Start(2, settings => settings.WithMembers().WithJoin(true));
        await first.Client.AddMember(Member(2), timeout: Patience);
        await first.Client.WaitUntilVoter(new NodeId("2"), timeout: Patience);
        (await second.Query<long>(new HowMany(), new ReadOptions { From = ReadFrom.LocalNode }, Patience)).ShouldBe(2);
    }

    /// <summary>One index could have two different commands.</summary>
    [Fact, Trait("RaftBug", "B74")]
    public async Task Nodes_that_were_restored_from_different_backups_do_not_mix()
    {
        var earlier = await Backup(1);
        (await _old.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(2);
        var later = _old.FileNamed("later");
        await _old.Groups[1].Client.Backup(later, timeout: Patience);

        await Restore(1, later);
        await Restore(2, later);
        await Restore(3, earlier);
        foreach (var node in new[] { 1, 2, 3 }) _new.Start(node);

        (await _new.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(3);
        await Eventually.Holds("node 3 refuses the others", async () =>
            (await _new.Groups[3].GetStatus())
                .Dropped.Any(dropped => dropped.Reason.Contains("founders", StringComparison.Ordinal)), Patience);
        (await _new.Groups[3].Query<long>(new HowMany(),
            new ReadOptions { Consistency = ReadConsistency.Local, From = ReadFrom.LocalNode }, Patience)).ShouldBe(1);
    }

    [Fact]
    public async Task What_cannot_be_restored_is_refused_and_leaves_nothing()
    {
        var backup = await Backup(1);

        (await Should.ThrowAsync<RaftSettingsException>(Restore(1, backup,
            settings => settings.WithClusterId(new ClusterId("test"))))).Message.ShouldContain("an id of its own");
        (await Should.ThrowAsync<RaftSettingsException>(Restore(1, backup, settings =>
            settings.WithMembers().WithJoin(true)))).Message.ShouldContain("a restored node bootstraps a cluster");
        (await Should.ThrowAsync<RaftBackupException>(Restore(1, backup + ".not")))
            .Failure.ShouldBe(RaftBackupFailure.Unreadable);
        var bytes = await File.ReadAllBytesAsync(backup);
        bytes[^50] ^= 1;
        await File.WriteAllBytesAsync(_old.FileNamed("damaged"), bytes);
        (await Should.ThrowAsync<RaftBackupException>(Restore(1, _old.FileNamed("damaged"))))
            .Failure.ShouldBe(RaftBackupFailure.Damaged);
        Directory.Exists(_new.FolderOf(1)).ShouldBeFalse();

        await Restore(1, backup);
        (await Should.ThrowAsync<RaftStorageException>(Restore(1, backup))).Message.ShouldContain("is not empty");
    }

    [Fact]
    public async Task A_partially_restored_node_does_not_start()
    {
        var backup = await Backup(1);
        await Restore(1, backup);
        File.Delete(Path.Combine(_new.FolderOf(1), "log.group"));

        Should.Throw<RaftStorageException>(() => _new.Start(1)).Message.ShouldContain("log.group");
    }

    /// <summary>An empty node would bootstrap the new cluster without its data.</summary>
    [Fact]
    public async Task A_node_whose_restore_was_interrupted_before_any_write_does_not_start()
    {
        var backup = await Backup(1);
        Directory.CreateDirectory(_new.FolderOf(1));
        await File.WriteAllTextAsync(Path.Combine(_new.FolderOf(1), "restore.unfinished"), "");

        Should.Throw<RaftStorageException>(() => _new.Start(1)).Message.ShouldContain("was interrupted");

        await Restore(1, backup);   // nothing of it was there yet
        Directory.GetFiles(_new.FolderOf(1), "*unfinished").ShouldBeEmpty();
    }

    async Task<string> Backup(int increases)
    {
        foreach (var node in new[] { 1, 2, 3 }) _old.Start(node);
        for (var i = 1; i <= increases; i++)
            (await _old.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(i);
        var file = _old.FileNamed("backup");
        await _old.Groups[1].Client.Backup(file, timeout: Patience);
        return file;
    }

    Task<RaftOfflineReport> Restore(int node, string backup, Func<RaftSettings, RaftSettings>? change = null) =>
        _new.Offline(node, async (system, settings) =>
    {
        await using var restored = await RaftOfflineNode.Restore(system, change?.Invoke(settings) ?? settings, backup);
        return restored.Report;
    });

    RaftMember Member(int node) => new(new NodeId($"{node}"), _new.AddressOf(node));
}
