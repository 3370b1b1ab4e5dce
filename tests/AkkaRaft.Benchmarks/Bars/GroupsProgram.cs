using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>A node with many groups, and a client that writes to them round-robin.</summary>
internal static class GroupsProgram
{
    public const string Node = "groups-node";
    public const string Client = "groups-client";

    public static async Task<int> RunNode(string id, string endpoints, string folder, string groups, string hocon)
    {
        RaftMember[] members = [.. endpoints.Split(',').Select(RaftMember.Parse)];
        using var system = ActorSystem.Create(RaftHocon.SystemName, ConfigurationFactory.ParseString(hocon)
            .WithFallback(RaftHocon.OurNode(members.Single(member => member.Id.Value == id).Address)));
        var settings = RaftSettings.Create(system).WithClusterId(RaftHocon.Cluster).WithNodeId(NodeId.Parse(id))
            .WithMembers(members).WithDataDir(folder);
        var started = Names(groups).Select(group =>
            Raft.Get(system).Start(Props.Create(() => new ValueMachine()), settings.WithGroupId(group))).ToList();
        await Task.WhenAll(started.Select(group => group.WhenReady));
        await WorkerProgram.Serve(store: null);
        return 0;
    }

    public static async Task<int> RunClient(string endpoints, string groups)
    {
        using var system = ActorSystem.Create("bench-client", RaftHocon.OurClient);
        var settings = RaftClientSettings.Default.WithClusterId(RaftHocon.Cluster).WithSystemName(RaftHocon.SystemName)
            .WithContactPoints(endpoints.Split(',').Select(RaftMember.Parse));
        await using var all = new AllGroups(
            [.. Names(groups).Select(group =>
            new RaftStoreClient(RaftClient.Create(system, settings.WithGroupId(group))))]);
        await all.FindLeaders();
        await WorkerProgram.Serve(all);
        return 0;
    }

    static IEnumerable<GroupId> Names(string count) =>
        Enumerable.Range(1, int.Parse(count, CultureInfo.InvariantCulture))
            .Select(number => GroupId.Parse(string.Create(CultureInfo.InvariantCulture, $"group-{number}")));

    sealed class AllGroups(IReadOnlyList<RaftStoreClient> groups) : IStoreClient
    {
        public Task FindLeaders() => Task.WhenAll(groups.Select(group => group.Write(0, new byte[16])));

        public Task Write(int key, ReadOnlyMemory<byte> value) => groups[key % groups.Count].Write(key, value);

        public Task Read(int key) => groups[key % groups.Count].Read(key);

        public async ValueTask DisposeAsync()
        {
            foreach (var group in groups) await group.DisposeAsync();
        }
    }
}
