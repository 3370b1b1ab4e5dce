using System.Diagnostics;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.Singleton.Demo;

/// <summary>Processes of the sample on loopback. Each is a cluster member and a voter.</summary>
/// <param name="program">The path of singleton.dll.</param>
/// <param name="size">The number of voters.</param>
/// <param name="folder">For their data and logs.</param>
/// <param name="fastFailover">False for Akka's default times.</param>
/// <param name="hocon">Overrides settings of each process.</param>
internal sealed class ShopCluster(string program, int size, string folder, bool fastFailover, string? hocon)
    : IAsyncDisposable
{
    public const string Singleton = "billing";

    public static readonly string[] Workers = [Singleton, "order-1", "order-2", "order-3", "order-4"];

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    readonly int _firstPort = FreePorts.InARow(size);
    readonly List<ShopNode> _started = [];

    /// <summary>The nodes that were not stopped on purpose, and should be running.</summary>
    public List<ShopNode> Members { get; } = [];

    public IEnumerable<WorkerWrite> Writes => _started.SelectMany(node => node.Writes);

    public int PortOf(int id) => _firstPort + id - 1;

    /// <summary>Starts a node, which joins the first member or forms the cluster.</summary>
    public void Start(int id, params string[] options)
    {
        var child = ChildProcess.Start(new ProcessStartInfo("dotnet",
        [
            program, "node", "--Raft:ClusterId=shop", $"--Raft:NodeId={id}", $"--Raft:DataDir={folder}/{id}",
            .. Enumerable.Range(1, size).Select(voter => $"--Raft:Members:{voter}={voter}=127.0.0.1:{PortOf(voter)}"),
            $"--Seeds:0=akka.tcp://shop@127.0.0.1:{Members.FirstOrDefault()?.Port ?? PortOf(id)}",
            $"--FastFailover={fastFailover}", $"--Hocon=akka.cluster.sharding.rebalance-interval = 1s\n{hocon}",
            .. options,
        ]) { WorkingDirectory = folder }, new OutputLog(Path.Combine(folder, $"node-{id}.log")));
        _started.Add(new ShopNode(id, PortOf(id), child));
        Members.Add(_started[^1]);
    }

    /// <summary>Waits until each member sees exactly the members as Up, and could acquire a lease.</summary>
    public Task AllUp()
    {
        var up = string.Join(',', Members.Select(node => node.Port).Order().Select(port => $"{port}:Up"));
        return Until($"the members {up}",
            () => Members.All(node => node.Last("members") == up && node.Last("health") == "Healthy"));
    }

    /// <summary>Waits until all entities run, and each member has one, so that no shard is about to move.</summary>
    public Task Balanced() => Until("an entity on each member", () =>
        Members.Select(node => node.Running.Count(worker => worker != Singleton)).ToList() is var counts
        && counts.Min() > 0 && counts.Sum() == Workers.Length - 1);

    /// <summary>Waits for the first write of a worker on a member after an instant of the monotonic clock.</summary>
    public async Task<WorkerWrite> NextWrite(string worker, long after)
    {
        WorkerWrite? next = null;
        await Until($"a write of {worker}", () => (next = Members.SelectMany(node => node.Writes)
            .Where(write => write.Worker == worker && write.Time > after).MinBy(write => write.Time)) is not null);
        return next!;
    }

    /// <exception cref="TimeoutException">It took too long, or a member has ended.</exception>
    public async Task Until(string what, Func<bool> isReached)
    {
        for (var clock = Stopwatch.StartNew(); !isReached(); await Task.Delay(100))
        {
            if (clock.Elapsed < Patience && !Members.Any(node => node.Child.HasExited)) continue;
            throw new TimeoutException($"Waited {clock.Elapsed.TotalSeconds:0} s without success for {what}."
                + string.Concat(Members.Select(node => $"\n{node} {(node.Child.HasExited ? "has ended" : "runs")}; "
                    + $"members {node.Last("members")}; health {node.Last("health")}; its log ends:\n  "
                    + string.Join("\n  ", node.Child.Errors.Last(5)))));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _started) await node.Child.DisposeAsync();
    }
}
