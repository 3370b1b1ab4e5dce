using AkkaRaft.Backups;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Backups;

public sealed class BackupTargetTests : IDisposable
{
    readonly TempFolder _folder = new();

    string FilePath => Path.Combine(_folder.Path, "orders.backup");

    IEnumerable<string> Files => Directory.GetFiles(_folder.Path).Select(path => Path.GetFileName(path)).Order();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void File_appears_only_when_it_is_complete()
    {
        using (var target = BackupFileTarget.Open(FilePath, overwrite: false))
        {
            target.Begin().Write("all"u8);
            Files.ShouldBe(["orders.backup.partial"]);
            target.Commit();
        }

        Files.ShouldBe(["orders.backup"]);
        File.ReadAllText(FilePath).ShouldBe("all");
    }

    [Fact]
    public void Interrupted_backup_leaves_nothing()
    {
        using (var target = BackupFileTarget.Open(FilePath, overwrite: false)) target.Begin().Write("half"u8);

        Files.ShouldBeEmpty();
    }

    [Fact]
    public void Partial_file_of_a_crash_is_overwritten()
    {
        File.WriteAllText(FilePath + ".partial", "much that an earlier backup wrote before its process was killed");
        using (var target = BackupFileTarget.Open(FilePath, overwrite: false))
        {
            target.Begin().Write("new"u8);
            target.Commit();
        }

        Files.ShouldBe(["orders.backup"]);
        File.ReadAllText(FilePath).ShouldBe("new");
    }

    [Fact]
    public void Restarted_backup_has_nothing_of_the_first_attempt()
    {
        using (var target = BackupFileTarget.Open(FilePath, overwrite: false))
        {
            target.Begin().Write("first try"u8);
            target.Begin().Write("second"u8);
            target.Commit();
        }

        File.ReadAllText(FilePath).ShouldBe("second");
    }

    [Fact]
    public void Existing_file_stays_unless_it_may_be_overwritten()
    {
        File.WriteAllText(FilePath, "old");

        Should.Throw<RaftBackupException>(() => BackupFileTarget.Open(FilePath, overwrite: false))
            .Failure.ShouldBe(RaftBackupFailure.FileExists);
        using (var interrupted = BackupFileTarget.Open(FilePath, overwrite: true)) interrupted.Begin().Write("half"u8);
        File.ReadAllText(FilePath).ShouldBe("old");

        using (var target = BackupFileTarget.Open(FilePath, overwrite: true))
        {
            target.Begin().Write("new"u8);
            target.Commit();
        }

        File.ReadAllText(FilePath).ShouldBe("new");
        Files.ShouldBe(["orders.backup"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failed_folder_sync_never_deletes_the_only_backup(bool isThereOne)
    {
        if (isThereOne) File.WriteAllText(FilePath, "older");

        using (var target = BackupFileTarget.Open(FilePath, overwrite: true, _ => throw new IOException("broken")))
        {
            target.Begin().Write("newer"u8);
            Should.Throw<RaftBackupException>(target.Commit).Failure.ShouldBe(RaftBackupFailure.NotWritten);
        }

        File.Exists(FilePath).ShouldBe(isThereOne);
    }

    [Fact]
    public void Name_that_is_taken_meanwhile_is_not_overwritten()
    {
        using (var target = BackupFileTarget.Open(FilePath, overwrite: false))
        {
            target.Begin().Write("mine"u8);
            File.WriteAllText(FilePath, "another's");

            Should.Throw<RaftBackupException>(target.Commit).Failure.ShouldBe(RaftBackupFailure.FileExists);
        }

        Files.ShouldBe(["orders.backup"]);
        File.ReadAllText(FilePath).ShouldBe("another's");
    }

    [Fact]
    public void Unwritable_path_is_reported_immediately()
    {
        Should.Throw<RaftBackupException>(() => BackupFileTarget.Open(Path.Combine(_folder.Path, "none", "x"),
            overwrite: false)).Failure.ShouldBe(RaftBackupFailure.NotWritten);
        Should.Throw<RaftBackupException>(() => BackupFileTarget.Open(_folder.Path, overwrite: true))
            .Failure.ShouldBe(RaftBackupFailure.FileExists);

        using var first = BackupFileTarget.Open(FilePath, overwrite: false);
        Should.Throw<RaftBackupException>(() => BackupFileTarget.Open(FilePath, overwrite: false))
            .Failure.ShouldBe(RaftBackupFailure.NotWritten);
    }

    [Fact]
    public void Stream_restarts_only_if_it_can_seek()
    {
        var memory = new MemoryStream();
        memory.Write("before "u8);
        var target = new BackupStreamTarget(memory);
        target.Begin()!.Write("first try"u8);
        target.Begin()!.Write("second"u8);
        System.Text.Encoding.UTF8.GetString(memory.ToArray()).ShouldBe("before second");

        var oneWay = new BackupStreamTarget(new OneWay());
        oneWay.Begin().ShouldNotBeNull();
        oneWay.Begin().ShouldBeNull();
    }

    sealed class OneWay : MemoryStream
    {
        public override bool CanSeek => false;
    }
}
