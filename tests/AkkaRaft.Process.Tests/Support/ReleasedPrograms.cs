using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>The programs of earlier releases. <c>./build.sh</c> has provided them before the tests start.</summary>
internal static class ReleasedPrograms
{
    static readonly ConcurrentDictionary<Release, Lazy<Task<string>>> s_folders = [];

    /// <summary>Rows of a theory: the last release, or in a soak all from this one on.</summary>
    public static TheoryData<string> Since(string first) =>
    [
        .. Release.All.Select(release => release.Number).SkipWhile(number => number != first)
            .Where(number => Soak.IsRunning || number == Release.All[^1].Number),
    ];

    /// <summary>The path of a sample's assembly, with that release's library beside it.</summary>
    public static async Task<string> Of(Release release, string sample = "Hashmap") => Path.Combine(
        await s_folders.GetOrAdd(release, _ => new(() => Provide(release))).Value, sample,
        $"{sample.ToLowerInvariant()}.dll");

    static async Task<string> Provide(Release release)
    {
        await Bash.Succeeds(RepositoryRoot.Folder, $"bash tests/released/build-programs.sh {release.Commit}",
            Compiling.MostMinutes);
        var folder = RepositoryRoot.PathOf("artifacts", "released", release.Commit);
        foreach (var program in Directory.GetDirectories(folder)) CompiledAhead.Into(program);
        return folder;
    }
}
