namespace AkkaRaft.Process.Tests.Support;

/// <summary>The programs of the last release. <c>./build.sh</c> has provided them before the tests start.</summary>
internal static class ReleasedPrograms
{
    static readonly Lazy<Task<string>> s_folder = new(Provide);

    /// <summary>The path of a sample's assembly, with that release's library beside it.</summary>
    public static async Task<string> Of(string sample) =>
        Path.Combine(await s_folder.Value, sample, $"{sample.ToLowerInvariant()}.dll");

    static async Task<string> Provide()
    {
        await Bash.Succeeds(RepositoryRoot.Folder, $"bash tests/released/build-programs.sh {LastRelease.Commit}",
            Compiling.MostMinutes);
        var folder = RepositoryRoot.PathOf("artifacts", "released", LastRelease.Commit);
        foreach (var program in Directory.GetDirectories(folder)) CompiledAhead.Into(program);
        return folder;
    }
}
