namespace AkkaRaft.Process.Tests.Support;

/// <summary>The samples of earlier releases, unchanged, built against this build's packages.</summary>
public sealed class ReleasedSamples(BuiltPackages packages) : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-samples-");
    readonly Dictionary<string, Task<string>> _built = [];

    /// <inheritdoc />
    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The path of a sample's assembly. The first call for a release builds all its samples.</summary>
    internal async Task<string> Program(string release, string sample, string assembly)
    {
        if (!_built.TryGetValue(release, out var samples)) _built[release] = samples = Build(Release.Of(release));
        var folder = Path.Combine(await samples, sample, "bin", "Release", "net10.0");
        CompiledAhead.Into(folder);
        return Path.Combine(folder, $"{assembly}.dll");
    }

    async Task<string> Build(Release release)
    {
        var user = await ReadmeUser.With(packages, Path.Combine(_folder.FullName, release.Number));
        var script = RepositoryRoot.PathOf("tests", "released", "build-samples.sh");
        await user.Shell($"bash '{script}' {release.Commit} . {BuiltPackages.Version}");
        return Path.Combine(user.Folder, "samples");
    }
}
