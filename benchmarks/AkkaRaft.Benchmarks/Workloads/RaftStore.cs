using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>A workload on three nodes of this build or of another. The client is always this build's.</summary>
internal sealed class RaftStore(IWorkload workload, string folder, string settings, FileInfo? build,
    TimeSpan? roundTrip) : WorkloadStore
{
    public const string OtherTitle = "the other build";

    const int LoadsInFlight = 8;

    readonly DelayRelay? _relay = roundTrip is { } delay ? new(delay / 2) : null;
    RaftCluster? _cluster;
    NodeId _firstLeader;

    public override string Title => build is null ? "this build" : OtherTitle;

    public override IEnumerable<string> TableFiles =>
        Directory.GetFiles(folder, "tables-*", SearchOption.AllDirectories);

    /// <summary>The mean of the nodes.</summary>
    public double ResidentMebibytes => Cluster.ResidentBytes.Average() / (1024 * 1024);

    RaftCluster Cluster => _cluster ?? throw new InvalidOperationException("The store is not loaded.");

    public override async Task Load()
    {
        _cluster = (RaftCluster)await new RaftContender(settings: $"bench.machine = {workload.Machine}\n{settings}")
            { Build = build?.FullName, Relay = _relay }.Start(Directory.CreateDirectory(folder).FullName, 3);
        // The commands are sent in order, so that each run builds the same trees, which take the same memory.
        Queue<Task> sent = [];
        foreach (var command in workload.Population())
        {
            sent.Enqueue(Cluster.Client.Propose(command, Patience));
            if (sent.Count == LoadsInFlight) await sent.Dequeue();
        }

        await Task.WhenAll(sent);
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

    /// <summary>Waits until the leader has ended a flush, which its status shows as a new snapshot.</summary>
    public async Task NextFlush()
    {
        var leader = (await Cluster.Client.FindLeader(Patience)).Node;
        var before = await Flushed();
        while (await Flushed() == before) await Task.Delay(200);
        // The kernel may still be writing, and a stall that this causes belongs to the same turn.
        await Task.Delay(TimeSpan.FromSeconds(2));

        async Task<EntryId?> Flushed() => (await Cluster.Client.GetStatus(leader, Patience)).Snapshot.Last;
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
        using var relay = _relay;
        if (_cluster is null) return;
        _cluster.Resume();
        await _cluster.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    protected override Task Transact() => workload.Transact(Cluster.Client);

    protected override async Task<Func<Task<ServerCpu>>> StartCpuMeter()
    {
        var (leader, before) = (await Cluster.Leader(), await Costs());
        return async () =>
        {
            ProcessCost[] used = [.. (await Costs()).Zip(before, (now, then) => now.Since(then))];
            return new(used.Sum(node => node.CpuSeconds), used.Sum(node => node.JitSeconds),
                await Cluster.Leader() == leader ? new(used[leader].CpuSeconds, used[leader].MachineSeconds) : null);
        };

        Task<ProcessCost[]> Costs() => Task.WhenAll(Cluster.Nodes.Select(node => node.Cost()));
    }

    async Task KillAndRestart(params int[] nodes)
    {
        foreach (var node in nodes) Cluster.Kill(node);
        await Task.WhenAll(nodes.Select(Cluster.Restart));
    }
}
