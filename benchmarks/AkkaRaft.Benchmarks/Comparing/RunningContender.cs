using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>A contender's running cluster, with a client in a separate process.</summary>
internal sealed class RunningContender : IAsyncDisposable
{
    const int Tries = 5;
    const int MostWarmUpSteps = 40;
    const double QuietJitShare = 0.04;

    static readonly TimeSpan s_warmUpStep = TimeSpan.FromSeconds(0.5);
    static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(3);
    static readonly TimeSpan s_settled = TimeSpan.FromSeconds(1);

    RunningContender(IContender contender, IContenderCluster cluster, WorkerProcess client)
    {
        Contender = contender;
        Cluster = cluster;
        Client = client;
    }

    public IContender Contender { get; }

    public IContenderCluster Cluster { get; }

    public WorkerProcess Client { get; }

    public static async Task<RunningContender> Start(IContender contender, string folder, int? nodes = null)
    {
        Directory.CreateDirectory(folder);
        var ours = contender as RaftContender;
        ThisProgram.OtherBuild.Value = ours?.Build;
        var cluster = await contender.Start(folder, nodes ?? ours?.Nodes ?? 3);
        try
        {
            return new RunningContender(contender, cluster,
                await WorkerProcess.Start(Path.Combine(folder, "client.log"),
                ["client", ours is null ? contender.Name : "akkaraft", cluster.Endpoints,
                    $"{ours?.Settings}\n{ours?.ClientSettings}"]));
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>The JIT dominates the first seconds of a .NET process.</summary>
    public async Task WarmUp(TimeSpan time, int inFlight = 1000)
    {
        await Client.Run(new LoadRequest(LoadKind.Write, inFlight, 0, time, TimeSpan.Zero));
        await Client.Run(new LoadRequest(LoadKind.Read, 100, 0, time / 5, TimeSpan.Zero));
    }

    public void Pause()
    {
        Client.Pause();
        Cluster.Pause();
    }

    /// <summary>It may need an election and new connections.</summary>
    public async Task Resume()
    {
        Cluster.Resume();
        Client.Resume();
        for (var tries = 0; tries < Tries; tries++)
        {
            if (await Client.Run(new LoadRequest(LoadKind.Write, 100, 0, s_warmUp, s_settled)) is { Failed: 0,
                Done: > 0 })
            {
                await UntilCompiled(new LoadRequest(LoadKind.Write, 100, 0, default, default));
                return;
            }
        }

        throw new InvalidOperationException($"{Contender.Title} did not serve without failures within {Tries * (s_warmUp + s_settled).TotalSeconds:0} s after it had been stopped for others to be measured.");
    }

    /// <summary>Loads the cluster until its JIT is quiet. After a pause, a new leader runs cold code.</summary>
    public async Task UntilCompiled(LoadRequest load)
    {
        for (var step = 0; step < MostWarmUpSteps; step++)
        {
            var before = await JitSeconds();
            await Client.Run(load with { WarmUp = s_warmUpStep, Measured = TimeSpan.Zero });
            if (await JitSeconds() - before < QuietJitShare * s_warmUpStep.TotalSeconds) return;
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    async Task<double> JitSeconds()
    {
        WorkerProcess[] processes = [Client, .. (Cluster as ProcessCluster<WorkerProcess>)?.Nodes ?? []];
        return (await Task.WhenAll(processes.Select(process => process.Cost()))).Sum(cost => cost.JitSeconds);
    }
}
