using System.Collections.Concurrent;
using System.Diagnostics;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Three processes of the sample on loopback. Each is a cluster member and a voter.</summary>
internal sealed class BankCluster(string folder, string hocon) : IAsyncDisposable
{
    public static readonly int[] Nodes = [1, 2, 3];

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    readonly int _firstPort = FreePorts.InARow(2 * Nodes.Length);   // for Akka.Remote, and then for HTTP
    readonly Dictionary<int, ChildProcess> _running = [];
    readonly ConcurrentDictionary<int, string> _upMembers = [];
    readonly Audit _audit = new();
    readonly Promises _promises = new();

    public Uri PageOf(int node) => new($"http://127.0.0.1:{_firstPort + Nodes.Length + node - 1}");

    public void Start(int node) => _running[node] = ChildProcess.Start(new ProcessStartInfo("dotnet",
    [
        typeof(Account).Assembly.Location, "node", "--Raft:ClusterId=bank", $"--Raft:NodeId={node}",
        $"--Raft:DataDir={folder}/{node}", .. Nodes.Select(one => $"--Raft:Members:{one}={one}={AddressOf(one)}"),
        $"--Urls={PageOf(node)}", $"--Hocon=akka {{}}\n{hocon}",
    ]) { WorkingDirectory = folder }, onOutput: line =>
    {
        _audit.Read(node, line);
        _promises.Read(line);
        if (line.Split(' ') is ["up", var members]) _upMembers[node] = members;
    });

    /// <summary>Waits until each node sees all three as up in Akka.Cluster, and only then kills one.</summary>
    /// <remarks>
    /// A restarted node takes deposits as soon as the cluster's leader sees it as up. If the leader died before its
    /// gossip had spread, the others would count only one of two members, and could down themselves as a minority.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The audit or a node has failed, or it took too long.</exception>
    public async Task Kill(int node)
    {
        await Until(() => Nodes.Select(one => _upMembers.GetValueOrDefault(one, "")).Distinct().ToList() is [var agreed]
            && agreed.Split(',').Length == Nodes.Length ? null : "The nodes do not agree on three members.");
        _running.Remove(node, out var child);
        await child!.DisposeAsync();
        _upMembers.TryRemove(node, out _);
    }

    /// <summary>Waits until each running node has made and projected new deposits into all accounts.</summary>
    /// <returns>The sum of the balances.</returns>
    /// <exception cref="InvalidOperationException">The audit or a node has failed, or it took too long.</exception>
    public async Task<long> Progress()
    {
        // A killed process may have stored a deposit of each teller that nobody has printed yet.
        var before = _audit.Balances().ToDictionary(one => one.Key, one => one.Value + Nodes.Length);
        await Until(() =>
            _running.Keys.All(node => _audit.HasPassed(node, before)) ? null : "The deposits have stopped.");
        return _audit.Balances().Values.Sum();
    }

    /// <summary>Waits for the names, reminders and letters that were promised so far. All nodes must run.</summary>
    /// <exception cref="InvalidOperationException">The audit or a node has failed, or it took too long.</exception>
    public Task PromisesKept()
    {
        var count = _promises.Count;
        return Until(() => _promises.Missing(count));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var child in _running.Values) await child.DisposeAsync();
    }

    async Task Until(Func<string?> complaint)
    {
        for (var clock = Stopwatch.StartNew();; await Task.Delay(100))
        {
            if ((_audit.Fault ?? _promises.Fault) is { } fault) throw new InvalidOperationException(fault);
            if (complaint() is not { } text) return;
            if (clock.Elapsed > Patience || _running.Values.Any(child => child.HasExited))
                throw new InvalidOperationException(text + string.Concat(_running.Select(one =>
                    $"\nNode {one.Key} {(one.Value.HasExited ? "has ended" : "runs")}; its log ends:\n  "
                    + string.Join("\n  ", one.Value.Errors.Last(10)))));
        }
    }

    string AddressOf(int node) => $"127.0.0.1:{_firstPort + node - 1}";
}
