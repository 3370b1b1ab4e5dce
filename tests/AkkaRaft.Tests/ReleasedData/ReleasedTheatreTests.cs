using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>tests/released/theatre has data of format 5, with tables in memory and on disk.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedTheatreTests : IDisposable
{
    const int InSnapshot = 2;
    const int InAll = 4;

    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-theatre-");
    readonly int _port = FreePort.Next();

    static bool IsWriting => Environment.GetEnvironmentVariable("AKKARAFT_WRITE_THEATRE") == "1";

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task Snapshot_log_and_backup_open_intact(string store)
    {
        if (IsWriting) await Write(store);
        await Unpack(store);

        await Run("theatre", store, async client =>
        {
            await HoldsSeats(client, InAll);
            using var limit = new CancellationTokenSource(s_patience);
            var changes = await client.Changes<BookSeat>("bookings").Take(InAll).ToListAsync(limit.Token);
            changes.Select(change => change.Value).ShouldBe(Enumerable.Range(1, InAll).Select(Booking));
        });

        var system = ActorSystem.Create("offline", Configuration("restored", store));
        var restored = await RaftOfflineNode.Restore(system, RaftSettings.Create(system), Released($"{store}.backup"));
        await restored.DisposeAsync();
        await system.Terminate();
        await Run("restored", store, client => HoldsSeats(client, InSnapshot));
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task The_data_switches_to_a_transactional_machine(string store)
    {
        await Unpack(store);

        await Run("theatre", store, async client =>
        {
            await Eventually.Holds("version 2",
                async () => (await client.GetStatus(new NodeId("1"))).Upgrade?.MachineVersion == 2, s_patience);
            await client.Propose<object>(Booking(InAll + 1));
        }, Props.Create(() => new TransactionalTheatre(2)));

        await Run("theatre", store, async client =>
        {
            await client.Propose<object>(Booking(InAll + 2));
            await HoldsSeats(client, InAll + 2);
        }, Props.Create(() => new TransactionalTheatre(1)));
    }

    async Task Unpack(string store)
    {
        await using var tar = new GZipStream(File.OpenRead(Released($"{store}.tar.gz")), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.FullName, overwriteFiles: false);
    }

    static BookSeat Booking(int number) => new("A", number, number + 0.5m);

    static string Released(string file) => RepositoryRoot.PathOf("tests", "released", "theatre", file);

    static async Task HoldsSeats(RaftClient client, int count)
    {
        var numbers = Enumerable.Range(1, count).ToList();
        (await client.Query(new ListSeats())).ShouldBe(string.Join(' ', numbers.Select(n => $"A{n}={n}.5")));
        (await client.ListTimers().ToListAsync()).Select(timer => timer.Name)
            .ShouldBe(numbers.Select(n => $"release {n}"), ignoreOrder: true);
        (await client.ListOutbox().ToListAsync()).Select(message => message.Json)
            .ShouldBe(numbers.Select(n => $"""[["Number"],{n}]"""), ignoreOrder: true);
    }

    /// <summary>A booking that fails follows each one, so that the log holds records of failures.</summary>
    async Task Write(string store)
    {
        await Run("theatre", store, async client =>
        {
            for (var number = 1; number <= InAll; number++)
            {
                await client.Propose<object>(Booking(number));
                await Should.ThrowAsync<CommandFailedException>(client.Propose<object>(new BookSeat("B", 9, -1)));
                if (number == InSnapshot) await client.Backup(Released($"{store}.backup"));
            }

            // Do this while the node runs, because a clean stop would put all entries into a snapshot.
            using var tar =
                Process.Start("tar", ["-C", _folder.FullName, "-czf", Released($"{store}.tar.gz"), "theatre"]);
            await tar.WaitForExitAsync();
            tar.ExitCode.ShouldBe(0);
        });
        Directory.Delete(Path.Combine(_folder.FullName, "theatre"), recursive: true);
    }

    async Task Run(string cluster, string store, Func<RaftClient, Task> work, Props? machine = null)
    {
        var system = ActorSystem.Create("theatre", Configuration(cluster, store));
        try
        {
            var group = Raft.Get(system).Start(machine ?? Props.Create(() => new Theatre()),
                RaftSettings.Create(system), new OutboxHandlers().Add(new Theatre.Post()));
            await work(group.Client);
        }
        finally
        {
            await system.Terminate();
        }
    }

    // The data has the address of the initial member, but the node may listen elsewhere.
    Config Configuration(string cluster, string store) => ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{(IsWriting ? 4731 : _port)}} }
        akka.raft {
          cluster-id = {{cluster}}, node-id = "1", members = ["1=127.0.0.1:4731"]
          data-dir = "{{_folder.FullName}}/{{cluster}}"
          table-store = {{store}}
          client.request-timeout = 60s
        }
        """);
}
