using System.Threading.Channels;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Coordination;
using Akka.Hosting;
using AkkaRaft.Coordination.Machine;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Coordination.Tests;

public sealed class AkkaLeaseTests(AkkaLeaseTests.ClusterHost host) : IClassFixture<AkkaLeaseTests.ClusterHost>
{
    static readonly TimeSpan Patience = CoordinationHost.Patience;

    readonly ActorSystem _system = host.Services.GetRequiredService<ActorSystem>();

    [Fact]
    public async Task A_singleton_and_an_entity_run_under_leases_and_read_their_tokens()
    {
        var cluster = Akka.Cluster.Cluster.Get(_system);
        await cluster.JoinAsync(cluster.SelfAddress);
        _system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new Fenced()),
            ClusterSingletonManagerSettings.Create(_system)), "one");
        var proxy = _system.ActorOf(
            ClusterSingletonProxy.Props("/user/one", ClusterSingletonProxySettings.Create(_system)));
        var region = await ClusterSharding.Get(_system).StartAsync("orders", Props.Create(() => new Fenced()),
            ClusterShardingSettings.Create(_system), HashCodeMessageExtractor.Create(2, message => message as string));

        long[] tokens = [await proxy.Ask<long>("a", Patience), await region.Ask<long>("a", Patience)];

        using var locks = host.NewLocks();
        tokens.ShouldBeSubsetOf((await locks.ListHolders().ToListAsync()).Select(holder => holder.FencingToken));
        tokens.ShouldBeUnique();
    }

    [Fact, Slow]
    public async Task An_owner_that_renews_is_a_refusal_and_the_same_name_is_not_the_same_owner()
    {
        var (first, restarted) = (Lease("alive"), Lease("alive"));
        var told = false;
        (await first.Acquire(_ => told = true), await first.Acquire(), first.CheckLease()).ShouldBe((true, true, true));

        (await restarted.Acquire(), restarted.CheckLease()).ShouldBe((false, false));

        (await first.Release(), first.CheckLease()).ShouldBe((true, false));
        (await restarted.Acquire(), told).ShouldBe((true, false));
    }

    [Fact, Slow]
    public async Task A_dead_owner_is_waited_for()
    {
        var dead = await host.Client.Propose(new GrantLease(TimeSpan.FromSeconds(1)));
        var old = await host.Client.Propose(new ClaimLock(dead, 1, "dead", "killed", Waits: false));
        var lease = Lease("dead");

        (await lease.Acquire()).ShouldBeTrue();

        lease.FencingToken.ShouldNotBeNull().ShouldBeGreaterThan(old.Token);
    }

    [Fact, Slow]
    public async Task A_lost_lease_is_reported_and_can_be_acquired_again()
    {
        var lease = Lease("lost", timeout: 21);
        var told = new TaskCompletionSource<Exception>();
        await lease.Acquire(told.SetResult);
        var grant = await host.Client.Changes<LockChanged>(CoordinationMachine.LockFeed)
            .FirstAsync(change => change.Value.Name == "lost");

        await host.Client.Propose(new EndLease(grant.Value.Lease));

        (await told.Task.WaitAsync(Patience)).ShouldBeOfType<LeaseException>();
        lease.CheckLease().ShouldBeFalse();
        (await lease.Acquire()).ShouldBeTrue();
    }

    [Fact, Slow]
    public async Task A_singleton_manager_stops_its_singleton_even_if_the_loss_overtakes_the_grant()
    {
        var cluster = Akka.Cluster.Cluster.Get(_system);
        await cluster.JoinAsync(cluster.SelfAddress);
        var tokens = Channel.CreateUnbounded<long>();

        _system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new Announcing(tokens.Writer)),
            ClusterSingletonManagerSettings.Create(_system)
                .WithLeaseSettings(new LeaseUsageSettings("overtaken", TimeSpan.FromSeconds(1)))), "overtaken");

        // The first singleton runs on a lost lease. Only a manager that has noticed starts a second one.
        var both = await tokens.Reader.ReadAllAsync().Take(2).ToListAsync().AsTask().WaitAsync(Patience);
        both[1].ShouldBeGreaterThan(both[0]);
    }

    // Each timeout has its own lease in the group.
    RaftLease Lease(string name, int timeout = 20) => new(LeaseSettings.Create(
        ConfigurationFactory.ParseString($"heartbeat-timeout = {timeout}s, lease-operation-timeout = 60s")
            .WithFallback(_system.Settings.Config.GetConfig(RaftLease.ConfigPath)), name, "test@127.0.0.1:1"), _system);

    public sealed class ClusterHost : CoordinationHost
    {
        protected override void Configure(AkkaConfigurationBuilder akka) => akka
            .AddHocon("""
                akka.actor.provider = cluster
                akka.cluster.split-brain-resolver.stable-after = 1m
                akka.coordination.lease.raft.heartbeat-timeout = 1m
                overtaken {
                  lease-class = "AkkaRaft.Coordination.Tests.OvertakenLease, AkkaRaft.Coordination.Tests"
                  heartbeat-timeout = 22s
                  heartbeat-interval = 1s
                }
                """, HoconAddMode.Prepend)
            .AddHocon(ClusterSharding.DefaultConfig(), HoconAddMode.Append)
            .AddHocon(ClusterSingleton.DefaultConfig(), HoconAddMode.Append)
            .WithRaftCoordination().WithRaftLease();
    }

    /// <summary>Replies 0 if its lease is already released.</summary>
    sealed class Announcing : ReceiveActor
    {
        public Announcing(ChannelWriter<long> tokens)
        {
            try
            {
                tokens.TryWrite(RaftLease.Token(Context));
            }
            catch (InvalidOperationException)
            {
                tokens.TryWrite(0);
            }
        }
    }

    sealed class Fenced : ReceiveActor
    {
        public Fenced()
        {
            var token = RaftLease.Token(Context);
            Receive<string>(_ => Sender.Tell(RaftLease.IsHeld(Context, token) && !RaftLease.IsHeld(Context, token - 1)
                ? token
                : 0));
        }
    }
}
