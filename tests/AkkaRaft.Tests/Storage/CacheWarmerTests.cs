using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage;

public sealed class CacheWarmerTests : IDisposable
{
    readonly TempFolder _folder = new();
    readonly SqliteRowFile _file;
    readonly CacheWarmer _warmer;

    public CacheWarmerTests() =>
        (_file, _warmer) = (new SqliteRowFile(FilePath, RowFileMode.Create), new CacheWarmer(FilePath));

    string FilePath => Path.Combine(_folder.Path, "tables");

    public void Dispose()
    {
        _warmer.Dispose();
        _file.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void It_reads_to_the_end_of_the_file()
    {
        Write(1);

        (new FileInfo(FilePath).Length - _warmer.Run(long.MaxValue)).ShouldBeInRange(0, CacheWarmer.StepBytes - 1);
    }

    [Theory, InlineData(-1, 0), InlineData((3 * CacheWarmer.StepBytes) + 1, 3 * CacheWarmer.StepBytes)]
    public void It_reads_no_more_than_fits_into_the_memory(long free, long read)
    {
        Write(1);

        _warmer.Run(free).ShouldBe(read);
    }

    [Fact]
    public void It_does_not_hold_up_a_checkpoint()
    {
        Write(1);
        var first = _warmer.Run(long.MaxValue);

        Write(2);

        // Only a checkpoint makes the file grow.
        _warmer.Run(long.MaxValue).ShouldBeGreaterThan(first);
    }

    [Fact]
    public void It_reads_nothing_once_it_is_disposed()
    {
        Write(1);

        _warmer.Dispose();

        _warmer.Run(long.MaxValue).ShouldBe(0);
    }

    [Fact]
    public void A_missing_file_is_no_failure_and_is_not_created()
    {
        _warmer.Run(long.MaxValue).ShouldBe(0);

        File.Exists(FilePath).ShouldBeFalse();
    }

    [Fact]
    public void A_file_that_is_being_warmed_closes_without_leaving_its_WAL()
    {
        Write(1);
        _file.WarmCache();

        _file.Dispose();

        Directory.GetFiles(_folder.Path).ShouldBe([FilePath]);
    }

    void Write(byte version) =>
        _file.Write(version, [(1, Row.Of([version], 1, new byte[1024 * 1024]))], () => null, _ => { });
}
