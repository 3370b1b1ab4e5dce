using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.Simulator.Watching;

/// <summary>Watchers and a projection of the <see cref="Market"/>, each with its invariant.</summary>
internal sealed class MarketApplication(SimulatedCluster cluster, bool willUpgrade) : ISimulatedApplication
{
    /// <summary>Under load, the next write would hide a missed one. So these follow each other slowly.</summary>
    const int LoneWrites = 12;

    readonly WatchesSeeCommits _watches = new(cluster);
    readonly EventsApplyOnce _events = new(cluster, willUpgrade);

    public static void Define(Scenario scenario) => scenario
        .StateMachine(() => new Market()).NextStateMachine(() => new Market(isNext: true))
        .Clients(3, Market.Input, operationsPerSecond: 25).Application = cluster =>
            new MarketApplication(cluster, scenario.FaultProfile.Kinds.HasFlag(FaultKinds.Upgrades));

    public void KeepRunning()
    {
        _watches.KeepWatching();
        _events.KeepWriting();
    }

    public bool Proposes(string manifest) => false;

    public void RunUntilLive(TimeSpan until)
    {
        _events.RunUntilAllAreApplied();
        _watches.RunUntilCurrent(SimulatedWorld.DefaultPatience);
        var random = cluster.World.Random.For("lone writes");
        for (var i = 0; i < LoneWrites; i++)
        {
            cluster.SendUntilDone(Market.Write(random));
            _watches.RunUntilCurrent(WatchesSeeCommits.Patience);
        }
    }
}
