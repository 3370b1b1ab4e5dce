namespace AkkaRaft.Process.Tests.Support;

/// <summary>The samples of all releases, unchanged, built against this build's packages.</summary>
public sealed class ReleasedSamples : IAsyncLifetime
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-samples-");

    internal string Packages => Path.Combine(_folder.FullName, "packages");

    /// <summary>The path of a sample's assembly.</summary>
    internal string Program(string release, string sample, string assembly)
    {
        var folder = Path.Combine(
            _folder.FullName, Release.Of(release).Commit, "samples", sample, "bin", "Release", "net10.0");
        CompiledAhead.Into(folder);
        return Path.Combine(folder, $"{assembly}.dll");
    }

    /// <inheritdoc />
    public async Task InitializeAsync()
    {
        if (!ThisMachine.Has(Needs.Shell | Needs.History)) return;
        await ReleasedScript.Run("build-samples.sh",
            [ReadmeUser.Configuration, _folder.FullName, .. Release.All.Select(release => release.Commit)]);
    }

    /// <inheritdoc />
    public Task DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return Task.CompletedTask;
    }
}
