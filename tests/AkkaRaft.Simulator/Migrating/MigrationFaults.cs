using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.Simulator.Migrating;

/// <summary>
/// Aims faults at a running migration, which is too short for planned faults to hit it often. It also plays the
/// operator, who keeps deploying the new build, and retries a migration that has failed.
/// </summary>
internal sealed class MigrationFaults : ISimulatedApplication
{
    public static readonly TimeSpan Timeout = 1500.Milliseconds();

    readonly SimulatedCluster _cluster;
    readonly SimulationRandom _random;
    bool _isWatching;

    public MigrationFaults(SimulatedCluster cluster)
    {
        (_cluster, _random) = (cluster, cluster.World.Random.For("migration faults"));
        cluster.World.StepsEvaluated = Strike;
    }

    SimulatedWorld World => _cluster.World;

    public void KeepRunning()
    {
        if (!_isWatching) Watch();
        _isWatching = true;
    }

    public bool Proposes(string manifest) => false;

    // Every scenario with upgrades already waits for the new version.
    public void RunUntilLive(TimeSpan until)
    {
    }

    void Watch()
    {
        if (_cluster.Leader is { } leader && World.NodeAt(leader) is { Machine.Replicated.Version: 1 } node)
        {
            // After a failed rehearsal, the leader still has the old build.
            if ((node.RunsNext && World.AreFaultsOver)
                || Array.Exists(World.Nodes, node => node.Fitness == StateMachine.FitnessKind.Unfit))
                World.Clients[0].Run(client => client.Release(RaftHoldKind.Build, 400.Milliseconds()));

            if (!World.AreFaultsOver && World.Counters.Transactions > 10 && _random.Chance(0.5)
                && Array.Find(World.Nodes, one => one is { RunsNext: false, Host: not null }) is { } old)
                _cluster.Upgrade(old.Number);
        }

        World.Kernel.After(_random.Between(200.Milliseconds(), 800.Milliseconds()), 0, null, Watch);
    }

    void Strike(SimulatedNode leader)
    {
        if (World.AreFaultsOver) return;
        if (_random.Chance(0.4)) leader.HangInSteps(_random.Between(TimeSpan.Zero, 3 * Timeout));

        var (other, delay) = (_random.Between(1, _cluster.Nodes), _random.Between(TimeSpan.Zero, 20.Milliseconds()));
        var recoveredAt = delay + _random.Between(50.Milliseconds(), 1500.Milliseconds());
        switch (_random.Between(0, 5))
        {
            case 0 or 1:
                Later(TimeSpan.Zero, () => _cluster.CrashAfter(leader.Number, _random.Between(1, 25)));
                Later(recoveredAt, () => _cluster.Restart(leader.Number));
                break;
            case 2:
                Later(delay, () => _cluster.RollBack(other));
                Later(recoveredAt, () => _cluster.Upgrade(other));
                break;
            case 3:
                Later(TimeSpan.Zero, () => _cluster.TransferLeadership());
                break;
        }
    }

    void Later(TimeSpan delay, Action fault) => World.Kernel.After(delay, 0, null, () =>
    {
        if (!World.AreFaultsOver) fault();
    });
}
