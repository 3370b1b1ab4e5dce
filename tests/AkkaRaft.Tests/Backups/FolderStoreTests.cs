using AkkaRaft.Archive;

namespace AkkaRaft.Tests.Backups;

public sealed class FolderStoreTests : IDisposable
{
    const string Name = "shop+default+20200101T000000Z+7.backup";

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-store-");

    IBackupStore Store => BackupStore.Open(_folder.FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>As from an unset variable in a script.</summary>
    [Theory]
    [InlineData(""), InlineData(" ")]
    public void An_empty_location_is_refused(string location) =>
        Should.Throw<FormatException>(() => BackupStore.Open(location)).Message.ShouldStartWith("No location");

    [FactWith(Needs.Linux)]
    public async Task An_empty_mount_point_is_not_taken_for_the_store_even_behind_a_link()
    {
        var share = _folder.CreateSubdirectory("share");
        var link = Directory.CreateSymbolicLink(Path.Combine(_folder.FullName, "link"), "share");
        string[] mounts = ["/", share.FullName];
        var store = new AkkaRaft.Backups.FolderStore(Path.Combine(link.FullName, "orders"), () => mounts);
        (await BackupName.List(store, "", default)).ShouldBeEmpty();

        mounts = ["/", share.FullName[..^1]];

        await Should.ThrowAsync<IOException>(() => BackupName.List(store, "", default));
        (await Should.ThrowAsync<IOException>(() => store.Write(Name, _ => Task.CompletedTask, default)))
            .Message.ShouldContain("Mount it again");
        share.GetFileSystemInfos().ShouldBeEmpty();
        mounts = ["/", share.FullName];
        await store.Write(Name, _ => Task.CompletedTask, default);
    }

    [Fact]
    public async Task A_folder_that_another_node_has_made_is_not_recreated()
    {
        var (store, archive) = (Store, _folder.CreateSubdirectory("archive"));
        await BackupName.List(store, "", default);
        archive.Delete();

        await Should.ThrowAsync<IOException>(() => store.Write("archive/1", _ => Task.CompletedTask, default));
        archive.Create();
        await store.Write("archive/1", _ => Task.CompletedTask, default);
    }

    [Fact]
    public async Task The_error_for_a_deleted_store_names_every_folder_to_create()
    {
        var (store, archive) = (Store, _folder.CreateSubdirectory("archive"));
        await BackupName.List(store, "", default);
        _folder.Delete(recursive: true);

        var refused = await Record.ExceptionAsync(() => store.Write("archive/1", _ => Task.CompletedTask, default));
        archive.Create();

        refused.ShouldBeOfType<IOException>().Message.ShouldEndWith($"create {_folder} and {archive.FullName}.");
        await store.Write("archive/1", _ => Task.CompletedTask, default);
    }

    /// <summary>Nodes that stop together upload the same entries.</summary>
    [Fact]
    public async Task Two_writers_of_one_name_do_not_disturb_each_other()
    {
        await Store.Write(Name, async outer =>
        {
            await outer.WriteAsync("sa"u8.ToArray());
            await Store.Write(Name, inner => inner.WriteAsync("same"u8.ToArray()).AsTask(), default);
            await outer.WriteAsync("me"u8.ToArray());
        }, default);

        (await File.ReadAllTextAsync(_folder.GetFiles().ShouldHaveSingleItem().FullName)).ShouldBe("same");
    }

    [Fact]
    public async Task An_unfinished_backup_is_listed_without_an_index_so_that_the_schedule_deletes_it()
    {
        List<BackupName> listed = [];

        await Store.Write(Name, async _ => listed = await BackupName.List(Store, "", default), default);

        listed.ShouldHaveSingleItem().Index.ShouldBeNull();
    }
}
