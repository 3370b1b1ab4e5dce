namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary>Measures the files of a running node, which may rename or delete one after it was listed.</summary>
internal static class FileSizes
{
    /// <summary>The bytes of the matching files in a folder and its subfolders.</summary>
    public static long Under(string folder, string pattern = "*") =>
        Sum(Directory.EnumerateFiles(folder, pattern, SearchOption.AllDirectories));

    /// <summary>A file that is gone counts as empty.</summary>
    public static long Sum(IEnumerable<string> files) =>
        // Exists and Length share one cached status, so the file cannot disappear between the two.
        files.Sum(path => new FileInfo(path) is { Exists: true } file ? file.Length : 0);
}
