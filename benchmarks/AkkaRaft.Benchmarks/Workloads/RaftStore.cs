using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>A workload on three nodes of this build or of another. The client is always this build's.</summary>
internal sealed class RaftStore(IWorkload workload, string folder, string settings, FileInfo? build) : WorkloadStore
{
    RaftCluster? _cluster;
    NodeId _firstLeader;

    public override string Title => build is null ? "this build" : "the other build";

    /// <summary>The mean of the nodes.</summary>
    public double ResidentMebibytes => Cluster.ResidentBytes.Average() / (1024 * 1024);

    RaftCluster Cluster => _cluster ?? throw new InvalidOperationException("The store is not loaded.");

    public override async Task Load()
    {
        _cluster = (RaftCluster)await new RaftContender(settings: $"bench.machine = {workload.Name}\n{settings}")
            { Build = build?.FullName }.Start(Directory.CreateDirectory(folder).FullName, 3);
        await Parallel.ForEachAsync(workload.Population(), new ParallelOptions { MaxDegreeOfParallelism = 8 },
            async (command, end) => await Cluster.Client.Propose(command, Patience, end));
        _firstLeader = (await Cluster.Client.FindLeader(Patience)).Node;
    }

    /// <summary>Kills the leader under load, and restarts it.</summary>
    /// <returns>The violations of the workload's conditions afterwards.</returns>
    public async Task<List<string>> CheckAfterKill(int callers)
    {
        await Run(callers, async () =>
        {
            await Task.Delay(500);
            await KillAndRestart(await Cluster.Leader());
        });
        return await workload.Check(Cluster.Client);
    }

    /// <summary>Kills all nodes, restarts them, and waits for the answer to a linearizable query.</summary>
    public async Task Restart(IRaftQuery<int> query)
    {
        await KillAndRestart(0, 1, 2);
        await Cluster.Client.Query(query, timeout: Patience);
    }

    public async Task CompareReplicas()
    {
        if (await Cluster.Client.Verify(Patience) is { AreAllEqual: false } check)
            throw new InvalidOperationException($"The benchmark has failed: {check}");
    }

    public override async Task<double> LogBytes(Func<Task> work)
    {
        var data = Cluster.DataFolder(await Cluster.Leader());
        var before = JournalUse.Of(data);
        await work();
        return (JournalUse.Of(data).Events - before.Events) * JournalUse.BytesPerEvent(data, before);
    }

    public override void Pause() => Cluster.Pause();

    // The pause may cause an election, and another leader would first have to compile its code.
    public override async Task Resume()
    {
        Cluster.Resume();
        await Transact();
        if ((await Cluster.Client.FindLeader(Patience)).Node == _firstLeader) return;
        try
        {
            await Cluster.Client.TransferLeadership(_firstLeader, Patience);
        }
        catch (RaftException)
        {
            // That node is behind, and the next turn tries again.
        }

        await Transact();
    }

    public override async ValueTask DisposeAsync()
    {
        if (_cluster is null) return;
        _cluster.Resume();
        await _cluster.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    protected override Task Transact() => workload.Transact(Cluster.Client);

    protected override Task<double> CpuSeconds() => Cluster.CpuSeconds();

    async Task KillAndRestart(params int[] nodes)
    {
        foreach (var node in nodes) Cluster.Kill(node);
        await Task.WhenAll(nodes.Select(Cluster.Restart));
    }
}
