using System.Formats.Tar;
using System.IO.Compression;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary><c>akkaraft state</c> on the released folders that have no venue.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedStateTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-state-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory, InlineData("0.3"), InlineData("0.4"), InlineData("0.5"), InlineData("0.6")]
    public async Task The_tables_of_the_journal_and_of_coordination_are_shown(string release)
    {
        foreach (var group in new[] { "persistence", "coordination" })
        {
            await Unpack($"groups/{release}/{group}.tar.gz", group);

            (await State($"{group} --group {group}")).ShouldNotBeEmpty();
        }
    }

    /// <summary>Without the application's types, the binary form can only be shown as bytes.</summary>
    [Fact]
    public async Task A_state_in_fields_of_format_1_is_shown()
    {
        await Unpack("store/node.tar.gz", "store");

        (await State("store/node")).ShouldStartWith("""{"serializer":7462,"base64":"AfsS""");
    }

    async Task<string> State(string arguments) =>
        string.Join('\n', (await Backups.ToolRun.In(_folder.FullName, $"state {arguments}")).ShouldExitWith(0));

    async Task Unpack(string file, string folder)
    {
        await using var packed = File.OpenRead(RepositoryRoot.PathOf("tests", "released", file));
        await using var tar = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.CreateSubdirectory(folder).FullName, overwriteFiles: false);
    }
}
