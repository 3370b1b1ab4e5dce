using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Pattern;

namespace AkkaRaft.Benchmarks.Contenders.Today;

/// <summary>
/// A cluster singleton: a persistent actor on the oldest node. Its journal is a database that all nodes share, here a
/// SQLite file. Clients ask the proxy of the first node, the oldest until it dies, so that no message takes a needless
/// step over the network.
/// </summary>
internal sealed class SingletonContender : IContender
{
    public const string Word = "akka-singleton";

    const string Manager = "singleton";

    public string Name => Word;

    public string Title => "Akka.NET cluster singleton";

    public string Durability =>
        "synced to one SQLite file that all nodes share (WAL, synchronous=FULL); not replicated";

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes)
    {
        TodayHocon.CreateSqlite(folder);
        return await TodayCluster.Start(this, folder, nodes);
    }

    public Task<IStoreClient> Connect(string endpoints) => Task.FromResult<IStoreClient>(new TodayClient(endpoints));

    public static Config Storage(string folder) => TodayHocon.Sqlite(folder);

    public static void StartNode(ActorSystem system, int place)
    {
        var store = BackoffSupervisor.Props(Backoff.OnStop(Props.Create(() => new SingletonStore(place)), "values",
            TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5), 0.2, maxNrOfRetries: -1));
        system.ActorOf(ClusterSingletonManager.Props(store, PoisonPill.Instance,
            ClusterSingletonManagerSettings.Create(system)), Manager);
        system.ActorOf(ClusterSingletonProxy.Props($"/user/{Manager}", ClusterSingletonProxySettings.Create(system)),
            TodayClient.ActorName);
    }
}
