using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Coordination;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Measures the CPU that held leases cost the leader of three nodes.</summary>
internal static class LeasesBar
{
    const int Clients = 20;
    const int LeasesPerClient = 50;

    /// <summary>Each client has its own ActorSystem, and so its own connections.</summary>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var contender = new RaftContender(CoordinationClient.Machine,
            $"{RaftHocon.NoRehearsal}bench.machine = {CoordinationClient.Machine}");
        await using var ours = await RunningContender.Start(contender, run.Folder);
        ours.Client.Kill();
        List<RaftStoreClient> clients = [];
        try
        {
            while (clients.Count < Clients)
                clients.Add((RaftStoreClient)await ours.Contender.Connect(ours.Cluster.Endpoints));
            await Task.WhenAll(clients.Select(client => client.Read(0)));
            var idle = await LeaderShare(run, ours);
            return
            [
                await Held("locks or Akka.NET leases", TakeLocks, idle),
                await Held("leases of keys", GrantKeyLeases, idle),
            ];
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        }

        async Task<BarResult> Held(string what, Func<RaftClient, Task<Lease[]>> take, double idle)
        {
            List<Lease> held = [];
            foreach (var client in clients) held.AddRange(await take(client.Raft));
            var share = await LeaderShare(run, ours);
            var lost = held.Count(one => one.Lost.IsCancellationRequested);
            await Task.WhenAll(held.Select(one => one.Handle.DisposeAsync().AsTask()));
            return new BarResult($"what {held.Count} {what} of {Clients} clients add to the leader's CPU",
                "under 5 % of a core",
                BarRun.Text($"{share - idle:0.0} points: {share:0.0} % instead of {idle:0.0} %; {lost} lost"),
                share - idle < 5 && lost == 0);
        }
    }

    [SuppressMessage("Reliability", "CA2000", Justification = "Its lease ends after the last release.")]
    static async Task<Lease[]> TakeLocks(RaftClient client)
    {
        var locks = new RaftLocks(client);
        var held = await Task.WhenAll(
            Enumerable.Range(0, LeasesPerClient).Select(_ => locks.Acquire($"{Guid.NewGuid()}")));
        return [.. held.Select(one => new Lease(one, one.Lost))];
    }

    static async Task<Lease[]> GrantKeyLeases(RaftClient client)
    {
        var store = new KeyValueStore(client);
        var held = await Task.WhenAll(
            Enumerable.Range(0, LeasesPerClient).Select(_ => store.GrantLease(TimeSpan.FromSeconds(10))));
        return [.. held.Select(one => new Lease(one, one.Lost))];
    }

    /// <summary>In percent of a core, after half as long again for the JIT.</summary>
    static async Task<double> LeaderShare(BarRun run, RunningContender ours)
    {
        var time = run.Measured * run.Rounds;
        await Task.Delay(time / 2);
        var leader = ((RaftCluster)ours.Cluster).Nodes[await ours.Cluster.Leader()];
        var before = await leader.Cost();
        await Task.Delay(time);
        return 100 * (await leader.Cost()).Since(before).CpuSeconds / time.TotalSeconds;
    }

    sealed record Lease(IAsyncDisposable Handle, CancellationToken Lost);
}
