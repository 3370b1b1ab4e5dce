using System.Threading.Channels;
using Akka.Cluster.Hosting;
using Akka.Cluster.Tools.Singleton;
using Akka.Coordination;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Coordination.Tests;

/// <summary>A wrong setup shows at the start, and not at the first partition.</summary>
public sealed class LeaseSetupTests : IAsyncLifetime
{
    const string Quiet = """
        akka { loglevel = ERROR, stdout-loglevel = OFF }
        akka.remote.dot-netty.tcp.hostname = "127.0.0.1"

        """;

    const string Clustered = "akka.actor.provider = cluster\n";
    const string AnyPort = "akka.remote.dot-netty.tcp.port = 0\n";
    const string Impatient = "akka.coordination.lease.raft { heartbeat-timeout = 1s, lease-operation-timeout = 1s }\n";

    static readonly TimeSpan Patience = CoordinationHost.Patience;

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-test-");
    readonly List<Func<Task>> _stops = [];
    readonly int _port = FreePort.Next();

    string Node => $$"""
        akka.remote.dot-netty.tcp.port = {{_port}}
        akka.raft {
          cluster-id = shop
          group = coordination
          node-id = 1
          members = ["1=127.0.0.1:{{_port}}"]
          data-dir = "{{_folder.FullName.Replace('\\', '/')}}"
        }

        """;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var stop in Enumerable.Reverse(_stops)) await stop();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task A_host_without_a_node_or_client_of_the_group_does_not_start(bool addsServices)
    {
        var host = NewHost(Clustered + AnyPort, akka => akka.WithRaftLease(), addsServices);

        (await Should.ThrowAsync<ConfigurationException>(() => host.StartAsync())).Message
            .ShouldContain("WithRaftCoordination or WithRaftCoordinationClient");
    }

    [Theory]
    [InlineData("akka.cluster.split-brain-resolver.stable-after = 5s", "the whole cluster is downed after 9s")]
    [InlineData("akka.coordination.lease.raft.heartbeat-timeout = 40s", "the whole cluster is downed after 35s")]
    [InlineData("akka.coordination.lease.raft.heartbeat-timeout = 2m", "120s: it must be from 1s to 1m")]
    public async Task A_host_with_times_that_cannot_work_does_not_start(string times, string reason)
    {
        var host = NewHost(Clustered + Node + times, akka => akka.WithRaftCoordination().WithRaftLease());

        (await Should.ThrowAsync<ConfigurationException>(() => host.StartAsync())).Message.ShouldContain(reason);
    }

    [Fact]
    public async Task The_application_overrides_the_preset_which_overrides_the_defaults()
    {
        var host = NewHost(Clustered + Node + "akka.cluster.split-brain-resolver.stable-after = 3s",
            akka => akka.AddHocon(Akka.Cluster.Sharding.ClusterSharding.DefaultConfig(), HoconAddMode.Append)
                .WithRaftCoordination().WithRaftLease(fastFailover: true));

        await host.StartAsync();

        var config = host.Services.GetRequiredService<ActorSystem>().Settings.Config;
        ((string[])["cluster.split-brain-resolver.stable-after", "cluster.gossip-interval",
                "coordination.lease.raft.heartbeat-timeout", "cluster.sharding.use-lease"])
            .Select(key => config.GetString($"akka.{key}")).ShouldBe(["3s", "250ms", "5s", RaftLease.ConfigPath]);
    }

    [Fact]
    public async Task The_workers_of_a_sharded_daemon_process_run_under_leases()
    {
        var tokens = Channel.CreateUnbounded<long>();
        var host = NewHost(Node, akka => akka
            .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://shop@127.0.0.1:{_port}"] })
            .WithRaftCoordination().WithRaftLease()
            .WithShardedDaemonProcess<Announcing>("workers", 1,
                (_, _, _) => _ => Props.Create(() => new Announcing(tokens.Writer)), new ClusterDaemonOptions()));

        await host.StartAsync();

        (await tokens.Reader.ReadAsync().AsTask().WaitAsync(Patience)).ShouldBeGreaterThan(0);
    }

    [Fact, Slow]
    public async Task A_callback_that_throws_at_a_loss_is_logged()
    {
        var (system, lease) = await NewLease();
        var errors = Channel.CreateUnbounded<string>();
        system.EventStream.Subscribe<Error>(system.ActorOf(Props.Create(() => new Listening(errors.Writer))));
        await lease.Acquire(_ => throw new InvalidOperationException());

        AkkaLeases.SystemLeases.Of(system).Configured().Locks.Dispose();

        (await errors.Reader.ReadAsync().AsTask().WaitAsync(Patience)).ShouldContain("its callback threw");
    }

    [Fact]
    public async Task A_release_that_is_not_answered_ends_at_the_operation_timeout()
    {
        var (system, lease) = await NewLease();
        var other = LeaseProvider.Get(system).GetLease("other", RaftLease.ConfigPath, "me");
        await Task.WhenAll(lease.Acquire(), other.Acquire());
        var machine = Below(((ExtendedActorSystem)system).SystemGuardian)
            .Single(actor => actor.Underlying.Props.Type == typeof(CoordinationMachine));
        machine.Suspend();

        await lease.Release();

        other.CheckLease().ShouldBeTrue("the release has not waited for the expiry");
        machine.Resume();

        static IEnumerable<ActorRefWithCell> Below(IActorRef actor) =>
            actor is ActorRefWithCell parent ? parent.Children.SelectMany(Below).Prepend(parent) : [];
    }

    [Fact, Slow]
    public async Task Health_follows_the_group_and_names_a_wrong_one()
    {
        var (right, wrong) = (Client("coordination"), Client("cordination"));
        await Task.WhenAll(right.StartAsync(), wrong.StartAsync());
        (await Health(right)).Status.ShouldBe(HealthStatus.Degraded);

        var node = NewHost(Node, akka => akka.WithRaftCoordination());
        await node.StartAsync();
        await Eventually.Holds("health", () => Health(right), health => health.Status == HealthStatus.Healthy);
        var failed = await Eventually.Holds("the cause", () => Health(wrong),
            health => $"{health.Description} {health.Exception?.Message}".Contains("group \"cordination\""));
        failed.Description.ShouldNotBeNull().ShouldNotContain("cordination");

        await node.StopAsync();
        (await Health(right)).Status.ShouldBe(HealthStatus.Degraded);

        IHost Client(string group) => NewHost(Clustered + AnyPort, akka => akka.WithRaftLease()
            .WithRaftClient<CoordinationMachine>(client =>
                (client.ClusterId, client.GroupId, client.ContactPoints) = ("shop", group, [$"1=127.0.0.1:{_port}"])));

        static async Task<HealthReportEntry> Health(IHost host) =>
            (await host.Services.GetRequiredService<HealthCheckService>()
                .CheckHealthAsync(check => check.Tags.Contains("lease"))).Entries["raft-lease"];
    }

    [Fact, Slow]
    public async Task Without_a_host_a_singleton_runs_on_a_voter_and_a_client_is_refused_its_lease()
    {
        var config = ConfigurationFactory.ParseString(
            Quiet + Clustered + Node + "akka.coordination.lease.raft.lease-operation-timeout = 60s");

        var system = ActorSystem.Create("shop",
            config.WithFallback(RaftLease.ClusterConfig()).WithFallback(Raft.RemotingConfig()));
        Raft.Get(system).Start(Props.Create<CoordinationMachine>(), RaftSettings.Create(system));
        await RaftLease.Verify(system);

        _stops.Add(system.Terminate);
        var cluster = Akka.Cluster.Cluster.Get(system);
        await cluster.JoinAsync(cluster.SelfAddress);
        var tokens = Channel.CreateUnbounded<long>();
        system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new Announcing(tokens.Writer)),
            ClusterSingletonManagerSettings.Create(system)), "one");
        (await tokens.Reader.ReadAsync().AsTask().WaitAsync(Patience)).ShouldBeGreaterThan(0);

        var client = NewSystem(Clustered + AnyPort + $$"""
            akka.coordination.lease.raft { group = "", lease-operation-timeout = 60s }
            akka.raft.client { cluster-id = shop, group = coordination, contact-points = ["1=127.0.0.1:{{_port}}"] }
            """, RaftLease.FastFailoverConfig());
        await RaftLease.Verify(client);
        (await LeaseProvider.Get(client).GetLease("shop-singleton-akka://shop/user/one", RaftLease.ConfigPath, "other")
            .Acquire()).ShouldBeFalse();
    }

    [Fact, Slow]
    public async Task Without_a_host_a_wrong_group_fails_the_check_and_is_logged()
    {
        var system = NewSystem(Node + Impatient + "akka.coordination.lease.raft.group = cordination",
            RaftLease.DefaultConfig());
        Raft.Get(system).Start(Props.Create<CoordinationMachine>(), RaftSettings.Create(system));
        var errors = Channel.CreateUnbounded<string>();
        system.EventStream.Subscribe<Error>(system.ActorOf(Props.Create(() => new Listening(errors.Writer))));

        (await Should.ThrowAsync<ConfigurationException>(() => RaftLease.Verify(system))).Message
            .ShouldContain("cordination");

        (await errors.Reader.ReadAsync().AsTask().WaitAsync(Patience)).ShouldMatch("^No Raft lease .*cordination");
    }

    [Fact, Slow]
    public async Task Without_a_host_a_group_that_does_not_answer_fails_the_check()
    {
        var system = NewSystem(AnyPort + Impatient + $$"""
            akka.coordination.lease.raft.group = ""
            akka.raft.client { cluster-id = shop, group = coordination, contact-points = ["1=127.0.0.1:{{_port}}"] }
            """, RaftLease.DefaultConfig());

        (await Should.ThrowAsync<LeaseTimeoutException>(() => RaftLease.Verify(system))).Message
            .ShouldStartWith("No Raft lease can be acquired");
    }

    async Task<(ActorSystem, Lease)> NewLease()
    {
        var system = NewSystem(
            Node + "akka.coordination.lease.raft { heartbeat-timeout = 1m, lease-operation-timeout = 100ms }",
            RaftLease.DefaultConfig());
        Raft.Get(system).Start(Props.Create<CoordinationMachine>(), RaftSettings.Create(system));
        await RaftLease.Verify(system);
        return (system, LeaseProvider.Get(system).GetLease("lease", RaftLease.ConfigPath, "me"));
    }

    ActorSystem NewSystem(string hocon, Config leases)
    {
        var system = ActorSystem.Create("shop",
            ConfigurationFactory.ParseString(Quiet + "akka.actor.provider = remote\n" + hocon)
                .WithFallback(leases).WithFallback(Raft.RemotingConfig()));
        _stops.Add(system.Terminate);
        return system;
    }

    IHost NewHost(string hocon, Action<AkkaConfigurationBuilder> configure, bool addsServices = true)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        if (addsServices) builder.Services.AddRaftCoordination();
        builder.Services.AddAkka("shop", akka => configure(akka.AddHocon(Quiet + hocon, HoconAddMode.Append)));
        var host = builder.Build();
        _stops.Add(async () =>
        {
            await host.StopAsync();
            host.Dispose();
        });
        return host;
    }

    sealed class Announcing : ReceiveActor
    {
        public Announcing(ChannelWriter<long> tokens) => tokens.TryWrite(RaftLease.Token(Context));
    }

    sealed class Listening : ReceiveActor
    {
        public Listening(ChannelWriter<string> errors) => Receive<Error>(error => errors.TryWrite($"{error.Message}"));
    }
}
