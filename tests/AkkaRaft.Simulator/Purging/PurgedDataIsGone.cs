using System.Text;
using AkkaRaft.Client;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Invariants;

namespace AkkaRaft.Simulator.Purging;

/// <summary>
/// An operator stores a secret, erases it and purges, again and again under the faults. When a purge reports that all
/// members are purged, none of their files has the secret. And after the faults, a purge does report that.
/// </summary>
internal sealed class PurgedDataIsGone(SimulatedCluster cluster) : ISimulatedApplication
{
    const string Name = "Purged Data Is Gone";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    readonly SimulationRandom _random = cluster.World.Random.For("secrets");
    Attempt? _attempt;
    TimeSpan _nextAt;
    int _attempts;
    int _purges;

    // Some seeds have an hour without any other work.
    int _maxAttempts = 15;
    string _lastObstacle = "none has ended";

    SimulatedClient Operator => cluster.World.Clients[^1];

    public static void Define(Scenario scenario) => scenario
        .StateMachine(() => new Vault()).NextStateMachine(() => new Vault())
        .Clients(3, Vault.Input, operationsPerSecond: 25).Application = cluster => new PurgedDataIsGone(cluster);

    public bool Proposes(string manifest) => !manifest.Contains(nameof(Visit), StringComparison.Ordinal);

    public void KeepRunning()
    {
        if (_attempt is { } attempt)
        {
            // The tasks of a client that was restarted never end.
            if (!attempt.Purge.IsCompleted && attempt.Client == Operator.Client) return;
            (_attempt, _nextAt) = (null, cluster.Now + Pause);
            Check(attempt);
        }

        if (cluster.Now < _nextAt || _attempts >= _maxAttempts) return;
        var secret = $"{_random.Bits():x16}{_random.Bits():x16}";
        Operator.Run(client => _attempt = new(client, cluster.World.History, secret, Purge(client, secret)));
    }

    public void RunUntilLive(TimeSpan until)
    {
        _maxAttempts = 0;
        // Some seeds hold the group in the format before purges.
        if (!cluster.AllNodes.Any(node => node.View.State?.LastMoment.Rules.HasPurges == true)) return;
        // A node keeps a corrupt file until each of its groups is repaired, and the simulated neighbor may never be.
        if (cluster.AllNodes.Any(node => node.Neighbor is not null && node.Corruption.HasCorruptLog)) return;
        var (before, deadline) = (_purges, cluster.Now + (10 * Patience));
        _maxAttempts = int.MaxValue;
        while (_purges == before && cluster.Now < deadline)
        {
            KeepRunning();
            cluster.RunFor(TimeSpan.FromMilliseconds(100));
        }

        if (_purges == before) cluster.World.Fail(Name, $"no purge succeeds: {_lastObstacle}");
        _maxAttempts = 0;
    }

    async Task<IReadOnlyList<PurgedNode>> Purge(RaftClient client, string secret)
    {
        var id = ++_attempts;
        await client.Propose(new Deposit(id, secret).WithIdempotencyKey($"{id}"));
        await client.Propose(new Erase(id));
        return await client.Purges.Run(await client.Purges.Plan(), Patience, (_, _) => { });
    }

    void Check(Attempt attempt)
    {
        if (attempt.Purge.Exception?.InnerException is { } failure)
        {
            _lastObstacle = failure.Message;
            if (failure is not (RaftException or ClientClosedException)) throw failure;
        }

        // A forced recovery may have lost the erasure.
        if (!attempt.Purge.IsCompletedSuccessfully || attempt.History != cluster.World.History) return;
        var nodes = attempt.Purge.Result;
        if (nodes.FirstOrDefault(node => !node.IsPurged) is { } failed)
        {
            _lastObstacle = $"node {failed.Node}: {failed.Remark}";
            return;
        }

        _purges++;
        var bytes = Encoding.UTF8.GetBytes(attempt.Secret);
        foreach (var node in cluster.AllNodes.Where(node => nodes.Any(purged => purged.Node == node.Id)))
        {
            var files = from folder in node.Disk.Data.Folders
                        from name in folder.List()
                        where folder.FindRows(name)?.Contains(bytes) ?? folder.Find(name)!.Bytes.IndexOf(bytes) >= 0
                        select $"{folder.Path}/{name}";
            if (files.FirstOrDefault() is { } file)
                cluster.World.Fail(Name, $"node {node.Id} has a purged secret in {file}");
        }
    }

    sealed record Attempt(RaftClient Client, CheckedHistory History, string Secret,
        Task<IReadOnlyList<PurgedNode>> Purge);
}
