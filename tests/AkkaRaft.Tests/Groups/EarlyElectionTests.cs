using System.Collections.Concurrent;
using Akka.Actor.Setup;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Groups;

/// <summary>Over real sockets. Only node 1 has an election timeout that could expire during a test.</summary>
public sealed class EarlyElectionTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    static readonly int[] Followers = [2, 3];

    readonly LocalCluster _cluster = new(3, more: Abrupt.Termination);
    readonly ConcurrentQueue<(int Node, bool IsRefused)> _probes = [];
    readonly RankedNodes _ranked = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory, InlineData(""), InlineData(Transport.TlsSystems.Akkas), Slow]
    public async Task A_leader_whose_port_refuses_is_replaced_without_a_timeout(string transport)
    {
        _cluster.Configure(transport);
        await Start();

        await _cluster.Stop(1);

        // Unlike a kill, a shutdown may leave the port open for a while. A failed message causes another probe.
        await Eventually.Holds("another leader", async () =>
        {
            foreach (var node in Followers)
                NodePath.ResolveHeartbeats(SystemOf(node), _cluster.AddressOf(1)).Tell("hello", ActorRefs.Nobody);
            return await _cluster.Groups[2].GetStatus();
        }, status => status.Leader is { Value: not "1" }, Patience);
        (await _cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(2);
    }

    [Fact]
    public async Task Closing_a_live_leaders_connections_does_not_depose_it()
    {
        await Start();
        var before = await _cluster.Groups[1].GetStatus();

        foreach (var node in Followers) NodePath.Reconnect(SystemOf(1), _cluster.AddressOf(node));

        await Eventually.Holds("probes", () => _probes.DistinctBy(probe => probe.Node).Count() == 2, Patience);
        (await _cluster.Groups[3].Propose<long>(new Increase(1), Patience)).ShouldBe(2);
        _probes.ShouldAllBe(probe => !probe.IsRefused);
        var after = await _cluster.Groups[1].GetStatus();
        (after.Role, after.Term).ShouldBe((RaftRole.Leader, before.Term));
    }

    ExtendedActorSystem SystemOf(int node) => (ExtendedActorSystem)_cluster.SystemOf(node);

    async Task Start()
    {
        foreach (var node in Followers) StartFollower(node);
        _cluster.Start(1, settings => settings.WithElectionTimeoutMax(TimeSpan.FromSeconds(5)));
        await _cluster.Groups[1].Propose<long>(new Increase(1), Patience);
        await Eventually.Holds("ranks", () => _ranked.Count == 2, Patience);
    }

    void StartFollower(int node)
    {
        var setup = new NodeSetup { Observer = _ranked, IsRefused = Probe };
        var system = _cluster.NewSystem(node, ActorSystemSetup.Create(setup));
        _cluster.Groups[node] = Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system)
            .WithElectionTimeoutMin(TimeSpan.FromMinutes(10)).WithElectionTimeoutMax(TimeSpan.FromMinutes(20)));

        async Task<bool> Probe(Address remote)
        {
            var isRefused = await PortProbe.IsRefused(remote, _cluster.ConfigOf(node));
            _probes.Enqueue((node, isRefused));
            return isRefused;
        }
    }

    /// <summary>Counts the nodes that have finished the message which gave them a rank.</summary>
    sealed class RankedNodes : INodeObserver
    {
        readonly ConcurrentDictionary<NodeId, bool> _nodes = [];

        public int Count => _nodes.Count;

        public void Joined(RaftCore core) => _nodes.TryRemove(core.State.Self, out _);

        public void Stored(AppendToLog stored)
        {
        }

        public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
        {
            if (input is Tick && core.State.Rank > 0) _nodes[core.State.Self] = true;
        }
    }
}
