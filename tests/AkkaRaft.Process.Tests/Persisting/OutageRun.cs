using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>Starts each outage while the writers run at full speed, and keeps them writing during it.</summary>
internal sealed class OutageRun(HashmapCluster cluster, IReadOnlyDictionary<HashmapNode, PowerDisk> disks,
    ClusterClient admin, EventLoad load, Action<string> say)
{
    public int Cuts { get; private set; }

    /// <summary>Afterwards all processes run again, but need not have caught up.</summary>
    public async Task Do(Outage outage, int share)
    {
        var node = outage.Node is { } place
            ? cluster.Nodes[place]
            : cluster[(await admin.FindLeader(3 * ClusterTest.Patience, default)).Node.Value];
        var onset = load.Ordered + (int)(outage.Onset * share);
        // The rest is held back, since fast writers would leave nothing for the outage.
        var early = share * 3 / 4;
        load.Order(early);
        await load.Reach(onset);
        say($"{outage.Kind}{(outage.Kind == OutageKind.PowerCutOfAll ? "" : $" of node {node.Id}")} "
            + $"after {load.Acknowledged.Count} events");
        load.Order((outage.Shares * share) - early);
        await (outage.Kind switch
        {
            OutageKind.Kill => node.Kill(),
            OutageKind.Pause => Pause(node, outage.Lasts),
            OutageKind.PowerCutOfAll => CutPower(cluster.Nodes),
            _ => CutPower([node]),
        });
        if (outage.Kind == OutageKind.Absence) await WriteUntilCompacted(share);

        var down = cluster.Nodes.Where(one => one.Process!.WasStopped).ToList();
        foreach (var one in down) one.Start();
        await Task.WhenAll(down.Select(one => one.WhenReady(ClusterTest.Patience)));
    }

    static async Task Pause(HashmapNode node, TimeSpan length)
    {
        node.Pause();
        await Task.Delay(length);
        node.Resume();
    }

    async Task CutPower(IReadOnlyList<HashmapNode> nodes)
    {
        // Kill first, or a node would act on I/O errors that a real power cut never shows it. The cut does not wait for
        // the process to exit, so it also interrupts the syncs in flight.
        var ends = nodes.Select(node => node.Kill()).ToList();
        foreach (var node in nodes) disks[node].Cut();
        Cuts += nodes.Count;
        await Task.WhenAll(ends);
        await Task.WhenAll(nodes.Select(node => disks[node].PowerOn()));
    }

    async Task WriteUntilCompacted(int share)
    {
        var missed = (await Others()).Max(status => status.LastEntry.Index);
        await Eventually.Holds($"the logs to be compacted beyond {missed}", async () =>
        {
            await load.Reach();
            if ((await Others()).All(status => status.BaseIndex > missed)) return true;
            load.Order(share / 4);
            return false;
        }, 3 * ClusterTest.Patience);
    }

    Task<RaftStatus[]> Others() => Task.WhenAll(cluster.Nodes.Where(node => node.IsAlive)
        .Select(node => Statuses.When(admin, node.Id, "to answer", _ => true)));
}
