using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaRaft.Hosting.Tests.Guest;

/// <summary>The same application on two hosts, with and without <c>WithRaft</c>.</summary>
public sealed class ShardedApplicationTests : HostedTest
{
    const int Groups = 3;
    const int Items = 400;

    readonly Shop _shop = new();
    readonly Blockade _blockade = new();
    readonly int[] _ports = [FreePort.Next(), FreePort.Next()];
    readonly PausableLink[] _links;

    public ShardedApplicationTests() => _links = [.. _ports.Select(port => new PausableLink(port))];

    public override async Task DisposeAsync()
    {
        _blockade.Lifted.TrySetResult();
        foreach (var link in _links) link.Resume();
        await base.DisposeAsync();
        foreach (var link in _links) link.Dispose();
    }

    [Theory, Slow]
    [InlineData(false, "server-socket-worker-pool.pool-size-max = 4")]
    [InlineData(true, "server-socket-worker-pool.pool-size-max = 4")]
    [InlineData(true, "tcp-keepalive = on")]
    public async Task No_message_is_lost_no_setting_refused_and_no_member_lost(bool withRaft, string setting)
    {
        IHost[] hosts = [await Start(0, withRaft, setting), await Start(1, withRaft, setting)];
        var systems = hosts.Select(host => host.Services.GetRequiredService<ActorSystem>()).ToArray();
        var clusters = systems.Select(AkkaCluster.Get).ToArray();
        await Eventually.Holds("both are up", BothAreUp);
        var region = ClusterSharding.Get(systems[0]).ShardRegion(Shop.Region);
        var cart = await CartAt(clusters[1].SelfAddress, region);

        // On both hosts, more handlers block than the dispatcher has threads.
        var blocked = new List<Task>();
        for (var group = 0; withRaft && group < Groups; group++)
            blocked.Add(Raft.Get(systems[0]).Group($"g{group}").Propose<long>(new Block(), HostedApp.Patience));
        await Eventually.Holds("all handlers block", () => _blockade.Entered.Count == 2 * blocked.Count);

        // A burst of more than the buffers hold, while the peer reads nothing.
        foreach (var link in _links) link.Pause();
        for (var number = 0; number < Items; number++) region.Tell(new ShardingEnvelope(cart, new Shop.Item(number)));
        // The refused message may be gossip or a heartbeat. Then the items only stop behind it.
        var (taken, unchanged) = (0, Stopwatch.StartNew());
        await Eventually.Holds("the transport has taken all, or refused one", () =>
        {
            if (taken != _shop.Serialized.Count) (taken, unchanged) = (_shop.Serialized.Count, Stopwatch.StartNew());
            return taken == Items || _shop.Serialized.Values.Any(times => times > 1)
                || (taken > 0 && unchanged.Elapsed > TimeSpan.FromSeconds(5));
        });
        foreach (var link in _links) link.Resume();

        await Eventually.Holds("all items have arrived", () => _shop.Received.Count >= Items);
        _shop.Received.ShouldBe(Enumerable.Range(0, Items));
        BothAreUp().ShouldBeTrue();
        _blockade.Lifted.SetResult();
        await Task.WhenAll(blocked);

        // With Raft, the carts' last writes need the node of the host that stops.
        await hosts[1].StopAsync();

        _shop.Saves.ShouldNotBeEmpty();
        await Task.WhenAll(_shop.Saves);
        await Eventually.Holds("the other host goes on", () => clusters[0].State.Members.Count == 1);
        (await region.Ask<int>(new ShardingEnvelope(cart, 1), HostedApp.Patience)).ShouldBe(1);

        bool BothAreUp() =>
            clusters.All(cluster => cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == 2);
    }

    // Shards go to the second host as soon as its region has registered.
    async Task<string> CartAt(Address host, IActorRef region)
    {
        var carts = 0;
        return await Eventually.Holds("a cart is on the second host", async () =>
        {
            var cart = $"cart-{carts++}";
            await region.Ask<int>(new ShardingEnvelope(cart, 0), HostedApp.Patience);
            return cart;
        }, cart => _shop.Places[cart] == host);
    }

    Task<IHost> Start(int node, bool withRaft, string setting) => App.Start(akka =>
    {
        akka.AddSetup(_shop).AddHocon(ConfigurationFactory.ParseString(Shop.Hocon + $$"""

            akka.loglevel = OFF
            akka.actor { provider = cluster, raft-dispatcher.threads = 2 }
            akka.remote.dot-netty.tcp {
              hostname = "127.0.0.1", port = {{_ports[node]}}, public-port = {{_links[node].Port}}
              max-waiting-bytes = 1MiB
              {{setting}}
            }
            akka.cluster {
              seed-nodes = ["akka.tcp://story@127.0.0.1:{{_links[0].Port}}"]
              gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 50ms
              failure-detector.acceptable-heartbeat-pause = 30s
              min-nr-of-members = 2
              sharding { retry-interval = 200ms, rebalance-interval = 1h }
            }
            """).WithFallback(ClusterSharding.DefaultConfig()), HoconAddMode.Prepend);
        for (var group = 0; withRaft && group < Groups; group++)
        {
            akka.WithRaft<Blockable>(options =>
            {
                (options.ClusterId, options.GroupId, options.NodeId) = ("story", $"g{group}", $"{node}");
                options.Members = [.. _links.Select((link, id) => $"{id}=127.0.0.1:{link.Port}")];
                options.DataDir = Path.Combine(App.Folder, $"{node}");
            });
        }

        // The first host stops last, when the groups have no quorum any more.
        akka.WithActors((system, _) => _shop.Start(system, () => withRaft && node == 1
            ? Raft.Get(system).Group("g0").Propose<long>(new Increase(1), HostedApp.Patience)
            : Task.CompletedTask));
    }, builder => builder.Services.AddSingleton(_blockade));

    public sealed record Block;

    internal sealed class Blockade
    {
        public ConcurrentQueue<Thread> Entered { get; } = [];

        public TaskCompletionSource Lifted { get; } = new();
    }

    internal sealed class Blockable : RaftStateMachine
    {
        long _value;

        public Blockable(Blockade blockade)
        {
            Command<Increase>(increase => _value += increase.By);
            Command<Block>(_ =>
            {
                blockade.Entered.Enqueue(Thread.CurrentThread);
                blockade.Lifted.Task.Wait();
                return _value;
            });
            Snapshot(() => _value, value => _value = value);
        }
    }
}
