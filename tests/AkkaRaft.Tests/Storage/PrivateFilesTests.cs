using AkkaRaft.Backups;

namespace AkkaRaft.Tests.Storage;

public sealed class PrivateFilesTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-modes-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [TheoryWith(Needs.Linux | Needs.Shell)]
    [InlineData("755", "700 600")]
    [InlineData("777", "700 600")]
    [InlineData("1777", "700 600")]
    [InlineData("775", "700 600")]
    [InlineData("2750", "2750 640")]
    [InlineData("2777", "2770 660")]
    public async Task An_archive_is_private_unless_its_folder_is_shared_with_a_group(string folder, string modes)
    {
        await Run($"chmod {folder} .");

        await Archive();

        (await Run("stat -c %a . archive archive/segment")).ShouldBe($"{folder} {modes}");
    }

    [FactWith(Needs.Mounts | Needs.Shell)]
    public async Task Another_member_of_the_folders_group_reads_and_prunes_the_archive()
    {
        await Run("chgrp 4002 .; chmod 2770 .");

        await Archive();

        (await Run("setpriv --reuid 4003 --regid 4003 --groups 4002 sh -c 'cat archive/segment && rm -r archive'"))
            .ShouldBe("data");
    }

    [FactWith(Needs.Linux | Needs.Shell)]
    public async Task A_backup_does_not_take_the_mode_of_an_interrupted_one()
    {
        await Run("install -m 644 /dev/null all.backup.partial");

        using (var backup = BackupFileTarget.Open(Path.Combine(_folder, "all.backup"), overwrite: false))
            backup.Commit();

        (await Run("stat -c %a all.backup")).ShouldBe("600");
    }

    [FactWith(Needs.Linux | Needs.Shell), Trait("Category", "Integration"), Slow]
    public async Task The_variable_sets_the_mode_whatever_the_umask() =>
        (await Run($"""
            umask 077
            export AKKARAFT_FILE_MODE=0640
            dotnet '{AppContext.BaseDirectory}AkkaRaft.Tool.dll' serve --id 1 --peers 1=127.0.0.1:{FreePort.Next()} \
              --data data > log 2>&1 &
            until grep -sqw ready log; do kill -0 $!; sleep 0.1; done
            kill $!; wait
            find data -printf '%y%m\n' | sort -u
            """)).ShouldBe("d750 f640");

    [FactWith(Needs.Mounts | Needs.Shell), Trait("Category", "Integration"), Slow]
    public async Task A_certificate_that_root_renews_stays_readable_for_the_service() =>
        (await Run("""
            akkaraft certs ca > log
            akkaraft certs issue n --role node --host localhost > log 2>&1
            chown 4001:4002 tls/n.key; chmod 640 tls/n.key; chmod 644 tls/n.crt
            umask 077
            akkaraft certs renew tls/n.crt --force > log 2>&1
            grep 'Only the user' log || true
            stat -c %u:%g:%a tls/n.key tls/n.crt
            """)).ShouldBe("4001:4002:640 0:0:644");

    [TheoryWith(Needs.Mounts | Needs.Shell), Trait("Category", "Integration")]
    [InlineData("check service/data"), InlineData("state service/data"), InlineData("log service")]
    public async Task The_tool_says_that_a_folder_is_private_and_not_that_it_has_no_log(string command)
    {
        await Run("mkdir -p service/data; chown -R 4001 service; chmod 700 service");

        // Without its capabilities, root is like any other user.
        var (exitCode, output) = await Bash.Run(_folder, "setpriv --bounding-set=-all --inh-caps=-all "
            + $"dotnet '{AppContext.BaseDirectory}AkkaRaft.Tool.dll' {command}");

        output.ShouldContain("as the user that owns");
        exitCode.ShouldBe(3);
    }

    Task Archive() => new FolderStore(_folder)
        .Write("archive/segment", stream => stream.WriteAsync("data"u8.ToArray()).AsTask(), default);

    async Task<string> Run(string commands) => (await Bash.Succeeds(_folder, commands)).Trim().Replace('\n', ' ');
}
