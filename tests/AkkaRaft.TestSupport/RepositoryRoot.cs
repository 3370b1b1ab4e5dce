namespace AkkaRaft.TestSupport;

internal static class RepositoryRoot
{
    public static string Folder { get; } = Find(AppContext.BaseDirectory);

    /// <summary>The top-level folders that have projects.</summary>
    public static IReadOnlyList<string> ProjectFolders { get; } = ["src", "samples", "tests", "benchmarks", "build"];

    public static string PathOf(params string[] parts) => Path.Combine([Folder, .. parts]);

    public static string Read(params string[] parts) => File.ReadAllText(PathOf(parts));

    /// <summary>
    /// Relative to the root, with '/'. Throws if there is none, since a test would then pass vacuously.
    /// </summary>
    public static IReadOnlyList<string> Files(string folder, string pattern)
    {
        var files = Directory.EnumerateFiles(PathOf(folder), pattern, SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(Folder, file).Replace('\\', '/'))
            .Where(file => !file.Split('/').Any(part => part is "bin" or "obj" or "artifacts"))
            .Order(StringComparer.Ordinal).ToList();
        return files.Count > 0 ? files : throw new FileNotFoundException($"No file {pattern} is in {PathOf(folder)}.");
    }

    static string Find(string from)
    {
        for (var folder = new DirectoryInfo(from); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "AkkaRaft.sln"))) return folder.FullName;
        }

        throw new DirectoryNotFoundException($"No AkkaRaft.sln above {from}: the tests run from within a checkout.");
    }
}
