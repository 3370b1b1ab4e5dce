namespace AkkaRaft.Process.Tests;

public sealed class FileSizesTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task A_file_that_is_renamed_after_the_listing_counts_as_empty() => WithFolder(async folder =>
    {
        var partial = await Write(folder, "snapshots.partial", 10);
        await Write(folder, "00000001.log", 300);
        var listed = Directory.GetFiles(folder);

        File.Move(partial, Path.ChangeExtension(partial, null));

        FileSizes.Sum(listed).ShouldBe(300);
    });

    [Fact]
    public Task Matching_files_count_in_all_subfolders() => WithFolder(async folder =>
    {
        Directory.CreateDirectory(Path.Combine(folder, "wal"));
        await Write(folder, "wal/00000001.log", 300);
        await Write(folder, "snapshots", 10);

        FileSizes.Under(folder, "*.log").ShouldBe(300);
        FileSizes.Under(folder).ShouldBe(310);
    });

    /// <summary>A test that waits for files to shrink would otherwise pass with a wrong path.</summary>
    [Fact]
    public void A_missing_folder_is_an_error() =>
        Should.Throw<DirectoryNotFoundException>(() => FileSizes.Under(RepositoryRoot.PathOf("missing")));

    static async Task<string> Write(string folder, string name, int bytes)
    {
        var path = Path.Combine(folder, name);
        await File.WriteAllBytesAsync(path, new byte[bytes]);
        return path;
    }
}
