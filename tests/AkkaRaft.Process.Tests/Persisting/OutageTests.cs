using AkkaRaft.Process.Tests.Chaos;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary><c>./build.sh soak persistence</c> makes it longer.</summary>
[Slow]
public sealed class OutageTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.DiskImages)]
    public Task Kills_pauses_and_power_cuts_lose_no_event_and_no_query_repeats_or_skips_one() =>
        WithCluster(3, async cluster =>
    {
        var disks = new Dictionary<HashmapNode, PowerDisk>();
        try
        {
            foreach (var node in cluster.Nodes)
                disks[node] = await PowerDisk.Create(node.DataFolder, (256L << 20) + (2048L * Soak.JournalEvents));
            await Soak.Seeded(Run(cluster, disks));
        }
        finally
        {
            await cluster.DisposeAsync();
            await Task.WhenAll(disks.Values.Select(disk => disk.DisposeAsync().AsTask()));
        }
    });

    async Task Run(HashmapCluster cluster, Dictionary<HashmapNode, PowerDisk> disks)
    {
        var log = new ChaosLog(Report, cluster);
        var plan = Outage.Plan(Soak.ChaosSeed, Soak.JournalFaults);
        var share = Math.Max(100, (Soak.JournalEvents / plan.Sum(outage => outage.Shares)) + 1);
        var bytes = (long)share * TestEvent.UsualBytes;
        // Several flushes for each outage, and a log that outlasts only the short ones.
        JournalNode.Use(cluster, $"bytes = {Math.Max(bytes / 2, 32 << 10)}, trailing-bytes = {3 * bytes}");
        log.Say($"seed {Soak.ChaosSeed}, {Soak.JournalEvents} events, {plan.Count} faults");
        var started = cluster.Start(Patience);
        await using var admin = Statuses.Client(cluster);
        // One client retries its writes through an outage. The other times out, and its actors fail.
        await using var patient = new JournalClient(cluster);
        await using var impatient = new JournalClient(cluster, requestTimeout: "1500ms");
        await using var load = new EventLoad(patient, impatient);
        EventQuery[] live =
        [
            EventQuery.Live(patient), EventQuery.Live(patient, TestEvent.Tags[0]),
            EventQuery.Live(impatient), EventQuery.Live(impatient, TestEvent.Tags[1]),
        ];
        await started;

        var run = new OutageRun(cluster, disks, admin, load, log.Say);
        foreach (var outage in plan) await run.Do(outage, share);
        log.Say("checking");
        var stored = await JournalAudit.Run(cluster, patient, load, live);

        var canaries = disks.Values.Sum(disk => disk.LostCanaries);
        var transfers = ChaosLog.Snapshots(cluster).Installed;
        if (run.Cuts > 0) canaries.ShouldBePositive("No power cut has lost an unsynced write.");
        if (plan.Exists(outage => outage.Kind == OutageKind.Absence)) transfers.ShouldBePositive();
        log.Say($"{plan.Count} faults: "
            + string.Join(", ", plan.CountBy(outage => outage.Kind).Select(kind => $"{kind.Value} {kind.Key}")));
        log.Say($"{run.Cuts} disks were cut, and {canaries} lost their unsynced canary");
        log.Say($"{cluster.Nodes.Sum(JournalNode.Flushes)} flushes, {transfers} snapshot transfers, no repair");
        log.Say($"{load.Acknowledged.Count} events acknowledged, {stored} stored, {load.Restarts} actor restarts");
        log.Say($"none lost or duplicated; {live.Length} live queries, current queries, recoveries and replicas agree");
    }
}
