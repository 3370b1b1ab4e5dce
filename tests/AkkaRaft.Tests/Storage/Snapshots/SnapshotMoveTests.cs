using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Snapshots;

/// <summary>From the SQLite file of released versions to files.</summary>
public sealed class SnapshotMoveTests : IDisposable
{
    static readonly string Id = SnapshotStore.PersistenceIdOf(ClusterId.Parse("released"), GroupId.Parse("default"),
        NodeId.Parse("2"));

    readonly TempFolder _old = new();
    readonly TempFolder _new = new();

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
    }

    [Theory, InlineData("format-1"), InlineData("format-3")]
    public void A_released_snapshot_is_copied_to_a_file_and_the_old_file_is_unchanged(string format)
    {
        var file = Released(format);
        var before = File.ReadAllBytes(file);

        SnapshotMove.Copy(file, Id, new DiskFolder(_new.Path));
        SnapshotMove.Copy(file, Id, new DiskFolder(_new.Path));

        var slot = Slot();
        using var written = new SnapshotFile(new DiskFolder(_new.Path).Open("snapshot-1"), "", slot);
        var content = written.Read(0, (int)slot.Snapshot.Length);
        System.IO.Hashing.XxHash64.HashToUInt64(content.Span).ShouldBe(slot.Snapshot.Checksum);
        Names().ShouldBe(["snapshot-1", "snapshots"]);
        File.ReadAllBytes(file).ShouldBe(before);
    }

    [Fact]
    public void The_next_call_completes_a_copy_that_was_interrupted_anywhere()
    {
        var file = Released("format-3");
        var completedAfter = 0;
        for (var errands = 0; completedAfter == 0; errands++)
        {
            foreach (var name in Names()) File.Delete(Path.Combine(_new.Path, name));
            var disk = new TestDisk(_new.Path) { IoQueue = errands };
            try
            {
                SnapshotMove.Copy(file, Id, disk);
                completedAfter = errands;
            }
            catch (IOException)
            {
                Names().ShouldNotContain("snapshots", "half a snapshot must not count");
            }

            SnapshotMove.Copy(file, Id, new DiskFolder(_new.Path));
            Slot().Snapshot.Last.Index.ShouldBeGreaterThan(LogIndex.Zero);
            Names().Length.ShouldBe(2);
        }

        completedAfter.ShouldBeGreaterThan(2);
    }

    /// <summary>The node may have continued with SQLite after an earlier move.</summary>
    [Fact]
    public void A_snapshot_of_an_earlier_move_is_replaced()
    {
        SnapshotMove.Copy(Released("format-1"), Id, new DiskFolder(_new.Path));
        var first = Slot().Snapshot;

        SnapshotMove.Copy(Released("format-3"), Id, new DiskFolder(_new.Path));

        Slot().Snapshot.ShouldNotBe(first);
        Names().ShouldBe(["snapshot-2", "snapshots"]);
    }

    [Fact]
    public void A_node_without_a_snapshot_has_none_afterwards()
    {
        SnapshotMove.Copy(Released("format-3"), "another", new DiskFolder(_new.Path));
        Names().ShouldBeEmpty();

        SnapshotMove.Copy(Released("format-3"), Id, new DiskFolder(_new.Path));
        SnapshotMove.Copy(Released("format-3"), "another", new DiskFolder(_new.Path));
        Names().ShouldBe(["snapshots"]);
    }

    [Theory]
    [InlineData("delete from snapshot where persistence_id like '%/snapshots/%'", "is missing")]
    [InlineData("update snapshot set snapshot = x'08011002220105' where persistence_id like '%/snapshots/%'",
        "is corrupt")]
    public void A_corrupt_row_is_named(string corruption, string why)
    {
        var file = Released("format-3");
        using (var connection = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={file};Pooling=False"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = corruption;
            command.ExecuteNonQuery().ShouldBeGreaterThan(0);
        }

        var message = Should.Throw<InvalidDataException>(
            () => SnapshotMove.Copy(file, Id, new DiskFolder(_new.Path))).Message;

        message.ShouldContain(file);
        message.ShouldContain(why);
        Names().ShouldNotContain("snapshots");
    }

    SnapshotSlot Slot() => SnapshotNames.ReadDirectory(new DiskFolder(_new.Path))!.Slots.ShouldHaveSingleItem();

    string[] Names() => [.. new DiskFolder(_new.Path).List().Order(StringComparer.Ordinal)];

    string Released(string format)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_old.Path, format)).FullName;
        using var packed = new System.IO.Compression.GZipStream(
            File.OpenRead(RepositoryRoot.PathOf("tests", "released", format, "nodes.tar.gz")),
            System.IO.Compression.CompressionMode.Decompress);
        System.Formats.Tar.TarFile.ExtractToDirectory(packed, folder, overwriteFiles: true);
        return Path.Combine(folder, "node2", "default", "snapshots.db");
    }
}
