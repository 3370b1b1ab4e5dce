using System.Net;
using System.Net.Sockets;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Example;

/// <summary>Runs Program.cs as a process. Like the template, it ends with a plain <c>app.Run()</c>.</summary>
public sealed class StartFailureTests : HostedTest
{
    [TheoryWith(Needs.Shell)]
    [InlineData("Raft__SnapshotEntries=many", "Raft:SnapshotEntries")]
    [InlineData("Raft__Tls__Certificate=a.crt Raft__Tls__PrivateKey=a.key Raft__Tls__Authority=ca.crt", "Raft:Tls:")]
    [InlineData("DrainTime=soon", "DrainTime")]
    [InlineData("DrainTime=1m", "ShutdownTimeout")]
    [InlineData("Raft__SystemName=a.b", "Raft:SystemName")]
    [InlineData("AKKARAFT_FILE_MODE=0077", "AKKARAFT_FILE_MODE")]
    public async Task A_wrong_setting_ends_the_process_with_one_message(string variables, string named)
    {
        foreach (var name in (string[])["a.crt", "a.key", "ca.crt"])
            await File.WriteAllTextAsync(Path.Combine(App.Folder, name), "not PEM");

        var (exitCode, output) = await Run(variables, FreePort.Next());

        exitCode.ShouldBe(2, output);
        output.ShouldContain(named);
        output.Trim().Split('\n').Length.ShouldBeLessThanOrEqualTo(4, output);
    }

    [FactWith(Needs.Shell)]
    public async Task A_port_in_use_ends_the_process_with_code_1()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();

        var (exitCode, output) = await Run("", ((IPEndPoint)taken.LocalEndpoint).Port);

        exitCode.ShouldBe(1, output);
        output.ShouldContain("\nFailed to listen at");
    }

    [FactWith(Needs.Shell)]
    public async Task An_unusable_data_folder_ends_the_process_with_code_1()
    {
        await File.WriteAllTextAsync(Path.Combine(App.Folder, "data"), "a file");

        var (exitCode, output) = await Run("", FreePort.Next());

        exitCode.ShouldBe(1, output);
        output.ShouldContain("\nThe data folder");
    }

    Task<(int ExitCode, string Output)> Run(string variables, int port) => Bash.Run(App.Folder,
        $"{variables} dotnet '{typeof(Counter).Assembly.Location}' --urls=http://127.0.0.1:0 --Raft:ClusterId=counter "
        + $"--Raft:NodeId=1 --Raft:Members:0=1=127.0.0.1:{port} --Raft:DataDir=data");
}
