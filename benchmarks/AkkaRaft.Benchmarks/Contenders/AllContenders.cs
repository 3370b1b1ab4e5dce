using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Kommander;
using AkkaRaft.Benchmarks.Contenders.Nats;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Contenders.Template;
using AkkaRaft.Benchmarks.Contenders.Today;

namespace AkkaRaft.Benchmarks.Contenders;

internal static class AllContenders
{
    public static IReadOnlyList<IContender> InOrder { get; } =
    [
        new RaftContender { Title = "AkkaRaft with a RaftStateMachine" },
        new RaftContender("akkaraft-tx", $"bench.machine = {TransactionalValues.Name}")
            { Title = "AkkaRaft with a TransactionalStateMachine" },
        new EtcdContender(), new DotNextContender(followersFlush: false),
        new DotNextContender(followersFlush: true), new KommanderContender(), new NatsContender(),
        new SingletonContender(), new DistributedDataContender(),
    ];

    /// <summary>Not in the comparison of all; it has its own bar.</summary>
    public static IContender Coordination { get; } =
        new RaftContender(CoordinationClient.Machine, $"bench.machine = {CoordinationClient.Machine}");

    public static IContender Named(string name) => InOrder
        .Concat([Coordination, new TemplateContender(isTuned: false), new TemplateContender(isTuned: true)])
        .FirstOrDefault(contender => contender.Name == name)
        ?? throw new ArgumentException($"There is no contender \"{name}\"; there are {string.Join(", ", InOrder.Select(contender => contender.Name))}.");
}
