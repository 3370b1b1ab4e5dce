using System.Text;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Simulation.Tests.Storage;

/// <summary>Corruption of a real file of tables.</summary>
public sealed class PageChecksumTests : IDisposable
{
    const int Rows = 600;

    readonly DirectoryInfo _temp = Directory.CreateTempSubdirectory("akkaraft-pages-");

    public void Dispose() => _temp.Delete(recursive: true);

    [Fact]
    public void No_flipped_bit_hides_a_row() => ShouldNoticeEach(
        // Many places in each page, and all of the file's header.
        place => place < 120 || place % 397 == 0, (file, place) => file[place] ^= (byte)(1 << (place % 8)));

    [Fact]
    public void No_zeroed_sector_hides_a_row() =>
        ShouldNoticeEach(place => place % 4096 == 0, (file, place) => Array.Clear(file, place, 4096));

    [Fact]
    public void Corruption_that_only_the_cleanup_meets_is_noted()
    {
        var (name, corruption) = (SnapshotNames.OfTables(1), new TableCorruption(TimeProvider.System));
        Filled(name).Dispose();
        var bytes = File.ReadAllBytes(PathOf(name));
        bytes[bytes.AsSpan().LastIndexOf("key 333"u8)] ^= 1;
        bytes[bytes.AsSpan().IndexOf("key 333"u8)] ^= 1;
        File.WriteAllBytes(PathOf(name), bytes);
        using var file = new TableFile(1, new DiskFolder(_temp.FullName), RowFileMode.Open, corruption);
        file.PinLatest(new TableVersion(file, 2, [new TablePart(2, null)]));

        Should.Throw<InvalidDataException>(() => file.CollectGarbage());

        corruption.Of(1).ShouldNotBeNull();
    }

    [Fact]
    public void Another_program_may_open_the_file_after_a_crash()
    {
        using (Filled("running"))
        {
            foreach (var suffix in (string[])["", "-wal"])
                File.Copy(PathOf($"running{suffix}"), PathOf($"left{suffix}"));
        }

        using (var other = new SqliteConnection($"Data Source={PathOf("left")};Pooling=False"))
        {
            other.Open();
            using var count = new SqliteCommand("SELECT count(*) FROM live", other);
            count.ExecuteScalar().ShouldBe(Rows + 1L);
        }

        File.Exists(PathOf("left-wal")).ShouldBeFalse();
        ShouldHaveAllRows("left");
    }

    // The end of a long key is in a page of its own.
    static Row RowOf(int number) =>
        Row.Of(Encoding.UTF8.GetBytes($"key {number}".PadRight(number == 7 ? 4000 : 0)), 1, [1]);

    void ShouldNoticeEach(Func<int, bool> isPlace, Action<byte[], int> corruption)
    {
        Filled("intact").Dispose();
        var (intact, refused) = (File.ReadAllBytes(PathOf("intact")), 0);
        foreach (var place in Enumerable.Range(0, intact.Length).Where(isPlace))
        {
            byte[] corrupt = [.. intact];
            corruption(corrupt, place);
            File.WriteAllBytes(PathOf($"{place}"), corrupt);
            try
            {
                ShouldHaveAllRows($"{place}");
            }
            catch (Exception error) when (error is InvalidDataException or IOException)
            {
                refused++;
            }
        }

        refused.ShouldBePositive();
    }

    string PathOf(string name) => Path.Combine(_temp.FullName, name);

    SqliteRowFile Filled(string name)
    {
        Write(new SqliteRowFile(PathOf(name), RowFileMode.Create), Enumerable.Range(0, Rows)).Dispose();
        // This write changes pages that were read from the file.
        return Write(new SqliteRowFile(PathOf(name), RowFileMode.Open), [Rows]);

        static SqliteRowFile Write(SqliteRowFile file, IEnumerable<int> numbers)
        {
            file.Write(1, numbers.Select(number => (1, RowOf(number))), () => null, failure => failure.ShouldBeNull());
            return file;
        }
    }

    void ShouldHaveAllRows(string name)
    {
        using var file = new SqliteRowFile(PathOf(name), RowFileMode.Open);
        for (var number = 0; number <= Rows; number++) file.Find(1, RowOf(number).Key).Exists.ShouldBeTrue(name);
    }
}
