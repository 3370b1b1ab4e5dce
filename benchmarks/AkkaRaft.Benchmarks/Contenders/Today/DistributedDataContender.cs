using Akka.Actor;

namespace AkkaRaft.Benchmarks.Contenders.Today;

/// <summary>
/// Last-writer-wins registers, written to and read from a majority. Clients ask an actor of the first node that
/// answers.
/// </summary>
internal sealed class DistributedDataContender : IContender
{
    public string Name => "akka-ddata";

    public string Title => "Akka.DistributedData, WriteMajority";

    public string Durability =>
        "in memory on a majority, not on disk. Concurrent writes to one key are all acknowledged, and the last by wall "
        + "clock wins";

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes) =>
        await TodayCluster.Start(this, folder, nodes);

    public Task<IStoreClient> Connect(string endpoints) => Task.FromResult<IStoreClient>(new TodayClient(endpoints));

    public static void StartNode(ActorSystem system, int place) =>
        system.ActorOf(Props.Create(() => new DistributedDataStore(place)), TodayClient.ActorName);
}
