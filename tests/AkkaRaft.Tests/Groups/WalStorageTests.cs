using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Groups;

/// <summary>Groups of one process share a log.</summary>
public sealed class WalStorageTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_group_whose_folder_was_emptied_starts_empty_and_the_others_continue()
    {
        await using var cluster = new LocalCluster(1);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(1);
        var other = Raft.Get(cluster.SystemOf(1))
            .Start(Props.Create(() => new Tally()), cluster.Groups[1].Settings.WithGroupId(new GroupId("other")));
        (await other.Propose<long>(new Increase(5), Patience)).ShouldBe(5);
        await cluster.Stop(1);
        Directory.Delete(cluster.FolderOf(1), recursive: true);

        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(1);
        other = Raft.Get(cluster.SystemOf(1))
            .Start(Props.Create(() => new Tally()), cluster.Groups[1].Settings.WithGroupId(new GroupId("other")));
        (await other.Propose<long>(new Increase(5), Patience)).ShouldBe(10);
        await cluster.Stop(1);

        var log = RaftOfflineLog.Read(Path.GetDirectoryName(cluster.FolderOf(1))!);
        log.Journals.Select(journal => $"{journal.Group} {journal.Name}")
            .ShouldBe(["default log", "default term", "other log", "other term"]);
        log.Journals.ShouldAllBe(journal => journal.Damage == null && journal.Bytes > 0);
    }

    [Fact]
    public async Task A_second_process_on_the_data_folder_is_refused_also_for_another_group()
    {
        await using var cluster = new LocalCluster(1);
        var group = cluster.Start(1);
        await group.WhenReady.WaitAsync(Patience);
        using var second = ActorSystem.Create("second",
            ConfigurationFactory.ParseString("akka.remote.dot-netty.tcp.port = 0").WithFallback(cluster.ConfigOf(1)));

        Should.Throw<RaftStorageException>(() =>
            Raft.Get(second).Start(Props.Create(() => new Tally()), group.Settings.WithGroupId(new GroupId("other"))))
            .Message.ShouldContain("in use");
    }

    /// <summary>As when a node is started while its folder is still being copied.</summary>
    [Theory, InlineData("00000002.log", true), InlineData("0*", true), InlineData("00000002.log", false)]
    public async Task A_start_without_the_newest_file_changes_nothing(string missing, bool comesBack)
    {
        await using var cluster = new LocalCluster(1);
        for (var start = 1; start <= 2; start++)
        {
            (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(start);
            await cluster.Stop(1);
        }

        var log = WalStorage.FolderIn(Path.GetDirectoryName(cluster.FolderOf(1))!);
        var away = Directory.GetFiles(log, missing).ToList();
        away.ForEach(file => File.Move(file, $"{file}.away"));
        var left = Directory.GetFiles(log);

        (await Should.ThrowAsync<RaftNodeException>(() => cluster.Start(1).WhenReady.WaitAsync(Patience)))
            .Message.ShouldContain("end of the write-ahead log");

        await cluster.Stop(1);
        Directory.GetFiles(log).ShouldBe(left, ignoreOrder: true);
        if (comesBack) away.ForEach(file => File.Move($"{file}.away", file));
        else Directory.Delete(cluster.FolderOf(1), recursive: true);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(comesBack ? 3 : 1);
    }

    /// <summary>Its disk may be mounted later.</summary>
    [FactWith(Needs.Shell)]
    public void An_unreadable_folder_is_not_mistaken_for_an_emptied_one()
    {
        using var data = new TempFolder();
        var group = Path.Combine(data.Path, "orders");
        WalStorage.IsAbandoned(new DataFolder(data.Path), "test/orders/1", 7).ShouldBeTrue();

        Directory.CreateSymbolicLink(group, Path.Combine(data.Path, "unmounted"));
        WalStorage.IsAbandoned(new DataFolder(data.Path), "test/orders/1", 7).ShouldBeFalse();

        File.Delete(group);
        Directory.CreateSymbolicLink(group, group);
        WalStorage.IsAbandoned(new DataFolder(data.Path), "test/orders/1", 7).ShouldBeFalse();
    }

    /// <summary>Its node refuses to start, and says that the file can be put back.</summary>
    [Fact]
    public void A_folder_that_lacks_only_its_number_is_not_taken_for_an_emptied_one()
    {
        using var data = new TempFolder();
        var folder = Directory.CreateDirectory(Path.Combine(data.Path, "orders")).FullName;
        MovedFile.Store(GroupFolder.JournalFileIn(folder));

        WalStorage.IsAbandoned(new DataFolder(data.Path), "test/orders/1", 7).ShouldBeFalse();
    }

    [Fact]
    public async Task A_check_misses_the_data_of_a_node_whose_log_is_gone()
    {
        await using var cluster = new LocalCluster(1);
        (await cluster.Start(1).Propose<long>(new Increase(1), Patience)).ShouldBe(1);
        await cluster.Stop(1);
        var data = Path.GetDirectoryName(cluster.FolderOf(1))!;
        var mark = Path.Combine(cluster.FolderOf(1), WalMarker.FileName);
        File.Move(mark, $"{mark}.away");
        RaftOfflineLog.Read(data).Journals.Select(journal => journal.Damage).Distinct().ShouldBe([$"{mark} is gone"]);
        File.Move($"{mark}.away", mark);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(data, "+log"), "*.log")) File.Delete(file);

        RaftOfflineLog.Read(data).Journals.ShouldHaveSingleItem().Damage.ShouldNotBeNull().ShouldContain("has no data");
    }
}
