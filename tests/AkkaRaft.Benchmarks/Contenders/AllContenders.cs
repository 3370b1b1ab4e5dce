using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Nats;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Contenders.Today;

namespace AkkaRaft.Benchmarks.Contenders;

internal static class AllContenders
{
    public static IReadOnlyList<IContender> InOrder { get; } = [new RaftContender(), new EtcdContender(), new DotNextContender(followersFlush: false), new DotNextContender(followersFlush: true), new NatsContender(), new SingletonContender(), new DistributedDataContender()];

    public static IContender Named(string name) => InOrder.FirstOrDefault(contender => contender.Name == name)
        ?? throw new ArgumentException($"There is no contender \"{name}\"; there are {string.Join(", ", InOrder.Select(contender => contender.Name))}.");
}
