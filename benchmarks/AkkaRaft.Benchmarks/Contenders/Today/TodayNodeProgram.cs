using Akka.Actor;
using Akka.Cluster;
using AkkaRaft.Benchmarks.Workers;
using ClusterExtension = Akka.Cluster.Cluster;

namespace AkkaRaft.Benchmarks.Contenders.Today;

internal static class TodayNodeProgram
{
    public const string Command = "today-node";

    public static async Task<int> Run(string contender, int place, string endpoints, string folder)
    {
        var addresses = endpoints.Split(',');
        var isSingleton = contender == SingletonContender.Word;
        var config = TodayHocon.Node(addresses[place], addresses);
        using var system = ActorSystem.Create(Raft.RaftHocon.SystemName,
            isSingleton ? SingletonContender.Storage(folder).WithFallback(config) : config);
        await AllAreUp(system, addresses.Length);
        if (isSingleton) SingletonContender.StartNode(system, place);
        else DistributedDataContender.StartNode(system, place);
        await WorkerProgram.Serve(null);
        return 0;
    }

    // Before the others are up, a node would count itself as a majority.
    static async Task AllAreUp(ActorSystem system, int nodes)
    {
        var cluster = ClusterExtension.Get(system);
        while (cluster.SelfMember.Status != MemberStatus.Up
            || cluster.State.Members.Count(member => member.Status == MemberStatus.Up) < nodes) await Task.Delay(100);
    }
}
