using System.Formats.Tar;
using System.IO.Compression;
using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.TestSupport;

/// <summary>A node on a copy of the data in tests/released/groups, with the settings of the last release.</summary>
/// <param name="release">The release that wrote the data.</param>
/// <param name="group">The group's name.</param>
/// <param name="isRestored">Whether the data comes from the backup instead of the data folder.</param>
internal sealed class ReleasedGroup(string release, string group, bool isRestored) : IAsyncDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-released-");
    ActorSystem? _system;

    /// <summary>What the release itself read from this data.</summary>
    public string[] Expected => File.ReadAllLines(FileOf(isRestored ? "backup.txt" : "txt"));

    /// <summary>Starts a system on the data, after stopping the previous one.</summary>
    public async Task<ActorSystem> Start(Config defaults)
    {
        await (_system?.Terminate() ?? (isRestored ? Restore() : Unpack()));
        return _system = ActorSystem.Create("released", Configuration().WithFallback(defaults));
    }

    public Task WhenUpgraded() => Eventually.Holds("the newest format",
        async () => (await Raft.Get(_system!).Group(group).GetStatus()).Upgrade?.Format == Formats.Newest);

    public async ValueTask DisposeAsync()
    {
        if (_system is not null) await _system.Terminate();
        _folder.Delete(recursive: true);
    }

    async Task Unpack()
    {
        await using var tar = new GZipStream(File.OpenRead(FileOf("tar.gz")), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.FullName, overwriteFiles: false);
    }

    async Task Restore()
    {
        _system = ActorSystem.Create("offline", Configuration());
        await (await RaftOfflineNode.Restore(_system, RaftSettings.Create(_system), FileOf("backup"))).DisposeAsync();
        await _system.Terminate();
    }

    string FileOf(string extension) =>
        RepositoryRoot.PathOf("tests", "released", "groups", release, $"{group}.{extension}");

    // The data names the first address, but the node may listen elsewhere. It has no certificate for TLS.
    Config Configuration() => Release.Upgraded($$"""
        {{Release.Settings.Replace("akka.raft.tls", "unused", StringComparison.Ordinal)}}
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{FreePort.Next()}}, applied-adapters = [] }
        akka.persistence.raft.request-timeout = 20s
        akka.raft {
          cluster-id = {{(isRestored ? "restored" : "released")}}
          group = {{group}}, node-id = "1", members = ["1=127.0.0.1:4741"]
          data-dir = "{{_folder.FullName.Replace('\\', '/')}}"
          max-format = {{Formats.Newest}}
          max-payload-size = 4MiB
          client.request-timeout = 60s
        }
        """);
}
