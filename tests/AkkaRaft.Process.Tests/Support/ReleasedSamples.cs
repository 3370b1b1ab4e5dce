namespace AkkaRaft.Process.Tests.Support;

/// <summary>The samples of the last release, unchanged, built against this build's packages.</summary>
public sealed class ReleasedSamples(BuiltPackages packages) : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-samples-");
    Task<string>? _built;

    /// <inheritdoc />
    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The path of a sample's assembly. The first call builds all samples.</summary>
    internal async Task<string> Program(string sample, string assembly)
    {
        var folder = Path.Combine(await (_built ??= Build()), sample, "bin", "Release", "net11.0");
        CompiledAhead.Into(folder);
        return Path.Combine(folder, $"{assembly}.dll");
    }

    async Task<string> Build()
    {
        var user = await ReadmeUser.With(packages, Path.Combine(_folder.FullName, LastRelease.Number));
        var script = RepositoryRoot.PathOf("tests", "released", "build-samples.sh");
        await user.Shell($"bash '{script}' {LastRelease.Commit} . {BuiltPackages.Version}");
        return Path.Combine(user.Folder, "samples");
    }
}
