using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using AkkaRaft.Archive;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>The single node that opens, or once wrote, the data of the theatre, cinema or museum.</summary>
/// <param name="name">The cluster that wrote the data.</param>
/// <param name="store">Where the node keeps its tables.</param>
/// <param name="folder">The folder in tests/released, unless it has the cluster's name.</param>
internal sealed class ReleasedVenue(string name, string store, string? folder = null) : IDisposable
{
    public const string Archive = "archive";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory($"akkaraft-{name}-");

    public bool IsWriting => Environment.GetEnvironmentVariable($"AKKARAFT_WRITE_{name.ToUpperInvariant()}") == "1";

    public string Backup => Released("backup");

    /// <summary>The node's <c>accept-schema</c>.</summary>
    public string AcceptedSchema { get; set; } = "";

    IBackupStore Store => BackupStore.Open(PathOf(Archive));

    public static BookSeat Booking(int number) => new("A", number, number + 0.5m);

    public static async Task HoldsSeats(RaftClient client, int count)
    {
        var numbers = Enumerable.Range(1, count).ToList();
        (await client.Query(new ListSeats())).ShouldBe(string.Join(' ', numbers.Select(n => $"A{n}={n}.5")));
        (await client.ListTimers().ToListAsync()).Select(timer => timer.Name)
            .ShouldBe(numbers.Select(n => $"release {n}"), ignoreOrder: true);
        (await client.ListOutbox().ToListAsync()).Select(message => message.Json)
            .ShouldBe(numbers.Select(n => $"""[["Number"],{n}]"""), ignoreOrder: true);
    }

    public static async Task HoldsChanges(RaftClient client, int count)
    {
        using var limit = new CancellationTokenSource(Patience);
        var changes = await client.Changes<BookSeat>("bookings").Take(count).ToListAsync(limit.Token);
        changes.Select(change => change.Value).ShouldBe(Enumerable.Range(1, count).Select(Booking));
    }

    public string PathOf(string file) => Path.Combine(_folder.FullName, file);

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Call it while the node runs, because a clean stop would put all entries into a snapshot.</summary>
    public async Task Pack(params string[] folders)
    {
        using var tar = Process.Start("tar", ["-C", _folder.FullName, "-czf", Released("tar.gz"), .. folders]);
        await tar.WaitForExitAsync();
        tar.ExitCode.ShouldBe(0);
    }

    public async Task Unpack()
    {
        foreach (var written in _folder.GetDirectories()) written.Delete(recursive: true);
        await using var tar = new GZipStream(File.OpenRead(Released("tar.gz")), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.FullName, overwriteFiles: false);
    }

    public Task Restore(string cluster, string file) => WithSystem(cluster, async system =>
        await (await RaftOfflineNode.Restore(system, RaftSettings.Create(system), file)).DisposeAsync());

    public Task Run(string cluster, Props machine, Func<RaftClient, Task> work, BackupPlan? backups = null) =>
        WithSystem(cluster, system =>
        {
            var group = Raft.Get(system).StartWith(machine, RaftSettings.Create(system),
                new OutboxHandlers().Add(new Theatre.Post()), backups?.ArchiveBytes ?? 0);
            if (backups is not null)
                group.Backups = new ScheduledBackups(group, backups, RaftSetup.Of(system), system.Log).Run();
            return work(group.Client);
        }, runsNode: true);

    /// <summary>Runs the node, adds an empty one, and does the work while that one leads.</summary>
    public Task RunWithNewLeader(Props machine, Func<RaftClient, Task> work) => WithSystem(name, system =>
    {
        var client = Start(system).Client;
        return NewLeader.Serves(system, Start, () => work(client));

        RaftGroup Start(ActorSystem node) => Raft.Get(node)
            .StartWith(machine, RaftSettings.Create(node), new OutboxHandlers().Add(new Theatre.Post()), 0);
    }, runsNode: true);

    /// <summary>What <c>akkaraft state</c> prints for the stopped node.</summary>
    public async Task<string> StateOf(string table) => string.Join('\n',
        (await Backups.ToolRun.In(PathOf(""), $"state {name} --table {table}")).ShouldExitWith(0));

    /// <summary>Runs the node with a log archive, and begins the work once the archive has its first backup.</summary>
    public Task RunArchived(Props machine, Func<RaftClient, Task> work)
    {
        var often = TimeSpan.FromMilliseconds(20);
        var plan = new BackupPlan(Store, _ => DateTimeOffset.MaxValue, Keep: 1)
            { ArchiveBytes = 1 << 20, SegmentInterval = often, CheckInterval = often, RetryAfter = often };
        return Run(name, machine, async client =>
        {
            await Archived(client);
            await work(client);
        }, plan);
    }

    /// <summary>Waits until the archive has all that is committed.</summary>
    public async Task Archived(RaftClient client)
    {
        var last = (await client.GetStatus((await client.FindLeader()).Node)).CommitIndex;
        await Eventually.Holds($"an archive up to {last}", async () =>
            (await BackupName.List(Store, "", default)).Exists(file => file.Index is not null)
            && (await RaftArchive.Open(Store)).Ranges.Any(range => range.Last >= last), Patience);
    }

    public async Task<List<RaftStoredEntry>> ArchivedEntries()
    {
        var archive = await RaftArchive.Open(Store);
        return await archive.Entries(archive.Ranges.ShouldHaveSingleItem().Chain).ToListAsync();
    }

    public Task Fold(Props machine, RaftRestorePoint point, string file) => WithSystem(name, async system =>
        await (await RaftArchive.Open(Store))
            .Fold(system, machine, point, file, new() { Settings = RaftSettings.Create(system) }));

    async Task WithSystem(string cluster, Func<ActorSystem, Task> work, bool runsNode = false)
    {
        // The data has the address of the initial member, but the node may listen elsewhere.
        var port = IsWriting && runsNode ? 4731 : FreePort.Next();
        var system = ActorSystem.Create(name, ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.raft {
              cluster-id = {{cluster}}, node-id = "1", members = ["1=127.0.0.1:4731"]
              data-dir = "{{_folder.FullName}}/{{cluster}}"
              table-store = {{store}}
              accept-schema = "{{AcceptedSchema}}"
              max-payload-size = 1MiB
              client.request-timeout = 60s
            }
            """));
        try
        {
            await work(system);
        }
        finally
        {
            await system.Terminate();
        }
    }

    string Released(string extension) =>
        RepositoryRoot.PathOf("tests", "released", folder ?? name, $"{store}.{extension}");
}
