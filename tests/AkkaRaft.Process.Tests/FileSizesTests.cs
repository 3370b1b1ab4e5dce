namespace AkkaRaft.Process.Tests;

public sealed class FileSizesTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-sizes-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_file_that_is_renamed_after_the_listing_counts_as_empty()
    {
        var partial = Write("snapshots.partial", 10);
        Write("00000001.log", 300);
        var listed = Directory.GetFiles(_folder.FullName);

        File.Move(partial, Path.ChangeExtension(partial, null));

        FileSizes.Sum(listed).ShouldBe(300);
    }

    [Fact]
    public void Matching_files_count_in_all_subfolders()
    {
        _folder.CreateSubdirectory("wal");
        Write("wal/00000001.log", 300);
        Write("snapshots", 10);

        FileSizes.Under(_folder.FullName, "*.log").ShouldBe(300);
        FileSizes.Under(_folder.FullName).ShouldBe(310);
        FileSizes.Under(Path.Combine(_folder.FullName, "missing")).ShouldBe(0);
    }

    string Write(string name, int bytes)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllBytes(path, new byte[bytes]);
        return path;
    }
}
