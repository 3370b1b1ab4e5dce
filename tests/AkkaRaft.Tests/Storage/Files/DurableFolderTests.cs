using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Files;

public sealed class DurableFolderTests
{
    /// <summary>procfs answers the fsync of a folder with EINVAL, as some network and FUSE file systems do.</summary>
    [FactWith(Needs.Linux)]
    public void A_file_system_that_cannot_sync_folders_is_a_warning()
    {

        DurableFolder.Sync("/proc/self");

        DurableFolder.Warning("/proc/").ShouldNotBeNull()
            .ShouldStartWith("The file system of /proc cannot sync folders (fsync: Invalid argument)");
        DurableFolder.Warning("/proc/se").ShouldBeNull();
    }

    /// <summary>Windows does not sync folders.</summary>
    [FactWith(Needs.Linux)]
    public void A_folder_that_is_synced_has_no_warning_and_a_missing_one_is_still_an_error()
    {
        using var folder = new TempFolder();

        DurableFolder.Sync(folder.Path);

        DurableFolder.Warning(folder.Path).ShouldBeNull();
        Should.Throw<IOException>(() => DurableFolder.Sync(Path.Combine(folder.Path, "missing")));
    }
}
