using AkkaRaft.Process.Tests.Deploy;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>The folds of docs/restore.md, on pods with the environment of the manifest and a storage server.</summary>
[Slow]
public sealed class PointInTimeTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly ManualPage Manual = new("docs/restore.md");
    static readonly int[] All = [0, 1, 2];

    /// <summary>The most that a total loss may lose.</summary>
    static readonly TimeSpan LossWindow = TimeSpan.FromSeconds(10);

    [FactWith(Needs.Mounts | Needs.SeaweedFs)]
    public Task A_bad_command_is_undone_and_a_total_loss_costs_only_the_last_seconds() => WithFolder(async folder =>
    {
        await using var s3 = new S3Server(folder);
        await using var pods = await StartPods(folder, s3);

        var (load, cancelledAt) = await CancelAllAfterAnOutageAndAFailover(pods, s3);
        await RestoreBeforeTheCommand(pods, s3, cancelledAt);
        await load.VerifyAt(1, before: cancelledAt);

        await LoseAllDisksUnderLoad(pods, load);
    });

    [FactWith(Needs.Mounts | Needs.Azurite)]
    public Task A_bad_command_is_undone_from_Azure_Blob_Storage() => WithFolder(async folder =>
    {
        await using var azurite = new Azurite(folder);
        await using var pods = await StartPods(folder, azurite);

        await WhenArchiving(pods, azurite);
        var load = new SeatLoad(pods);
        DateTime cancelledAt;
        await using (load)
        {
            await load.WhenMoreAreAcknowledged();
            cancelledAt = await CancelAll(pods, load, pod: 1);
        }

        await RestoreBeforeTheCommand(pods, azurite, cancelledAt);
        await load.VerifyAt(1, before: cancelledAt);

        var logs = string.Concat(Directory.GetFiles(folder, "start-*.log").Select(File.ReadAllText));
        logs.ShouldContain(azurite.LocationOf("orders"));
        logs.ShouldNotContain(Azurite.Key);
    });

    static async Task<Machines> StartPods(string folder, IStoreServer store)
    {
        await store.Start();
        var pods = await Machines.OfStatefulSet(folder);
        UseSecret(pods, store);
        (pods.Environment["DrainTime"], pods.Environment["Release"]) = ("00:00:00", "cancels");
        pods.Environment["Raft__RequestTimeout"] = "20s";
        pods.Start(All);
        return pods;
    }

    static async Task RestoreBeforeTheCommand(Machines pods, IStoreServer store, DateTime cancelledAt)
    {
        var index = (await Eventually.Holds("the archived command", () => pods.Tool(0, "log",
            store.LocationOf("orders"), "--type", "CancelAll"), run => run.ExitCode == 0)).Output.Split(' ')[0];
        var found = await pods.Succeeds(0,
            Manual["ranges"] + Manual["find"].Replace("2030-01-31T14:00Z", $"{cancelledAt:s}Z"));
        found.ShouldMatch($@"^group default of cluster orders\nindex [^\n]+\n{index}  term [^\n]+CancelAll");
        await pods.Succeeds(0, Manual["fold"].Replace("48213", index));
        await Restore(pods, "orders-2");
    }

    static void UseSecret(Machines pods, IStoreServer store)
    {
        $"{DeployFiles.StatefulSet["spec"]["template"]["spec"]["containers"][0]["envFrom"][0]["secretRef"]["name"]}"
            .ShouldBe("orders-backups");
        foreach (var line in store.VariablesOfManual.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            pods.Environment[line.Split('=')[0]] = line.Split('=', 2)[1];
    }

    static async Task WhenArchiving(Machines pods, IStoreServer store)
    {
        await pods.WhenReady(All);
        await Eventually.Holds("a first range", () => pods.Tool(0, "archive", store.LocationOf("orders")),
            run => run.ExitCode == 0);
    }

    static async Task<(SeatLoad, DateTime)> CancelAllAfterAnOutageAndAFailover(Machines pods, S3Server s3)
    {
        await WhenArchiving(pods, s3);
        await using var load = new SeatLoad(pods);
        await load.WhenMoreAreAcknowledged();
        (await pods.Succeeds(0, new ManualPage("docs/tool.md")["live"]))
            .ShouldMatch("""^tickets  \d+ rows[^"]+"1\d*"  {.*"Buyer":"ann".*\n(.*\n)*.*Reserve  result""");
        s3.Pause();
        await load.WhenMoreAreAcknowledged();
        var leader = (await Eventually.Holds("a leader", () => pods.Ask(0, HttpMethod.Get, "leader"),
            name => name?.StartsWith("orders-", StringComparison.Ordinal) == true))![^1] - '0';
        await pods.Kill(leader);
        await load.WhenMoreAreAcknowledged();
        s3.Resume();
        pods.Start(leader);
        await load.WhenMoreAreAcknowledged();
        return (load, await CancelAll(pods, load, (leader + 1) % 3));
    }

    /// <returns>A time just before the command.</returns>
    static async Task<DateTime> CancelAll(Machines pods, SeatLoad load, int pod)
    {
        var now = DateTime.UtcNow;
        await Eventually.Holds("the bad command", () => pods.Ask(pod, HttpMethod.Delete, "default"),
            answer => long.TryParse(answer, out _));
        await load.WhenMoreAreAcknowledged();
        (await pods.Ask(pod, HttpMethod.Get, $"default/{load.SeatsBefore(now)[0]}")).ShouldBe("");
        return now;
    }

    async Task LoseAllDisksUnderLoad(Machines pods, SeatLoad earlier)
    {
        await Eventually.Holds("the restored cluster's first range", () => pods.Tool(0, "archive"),
            run => run.ExitCode == 0);
        var load = new SeatLoad(pods, afterSeat: 1_000_000);
        DateTime lostAt;
        await using (load)
        {
            await Eventually.Holds("writes before the window", () =>
                load.SeatsBefore(DateTime.UtcNow - LossWindow).Count > 20);
            lostAt = DateTime.UtcNow;
            await Task.WhenAll(All.Select(pods.Kill));
        }

        await pods.Succeeds(0, $"rm /var/backups/orders/restore.backup\n{Manual["latest"]}");
        await Restore(pods, "orders-3");
        await load.VerifyAt(2, before: lostAt - LossWindow);
        (await pods.Ask(2, HttpMethod.Get, $"default/{earlier.SeatsBefore(lostAt)[0]}")).ShouldBe("ann");
        var kept = (await pods.Succeeds(0, "akkaraft state --table tickets --from 1000000 --limit 0")).Split('\n')
            .Select(row => long.Parse(row.Split('"')[1])).ToHashSet();
        var missing = Enumerable.Range(0, 101).First(tenths =>
            kept.IsSupersetOf(load.SeatsBefore(lostAt.AddSeconds(-tenths / 10.0))));
        Report.WriteLine($"The writes of the last {missing / 10.0} s are missing.");
    }

    static async Task Restore(Machines pods, string cluster)
    {
        foreach (var pod in All) await pods.LoseVolume(pod);
        pods.Environment["Raft__ClusterId"] = cluster;
        foreach (var pod in All) await pods.Succeeds(pod, "akkaraft restore /var/backups/orders/restore.backup");
        pods.Start(All);
        await pods.WhenReady(All);
    }
}
