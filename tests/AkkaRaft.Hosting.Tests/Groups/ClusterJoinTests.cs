using Akka.Hosting;
using AkkaRaft.Cluster;
using AkkaRaft.Hosting.Tests.Options;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class ClusterJoinTests : HostedTest
{
    readonly Warnings _log = new();

    [Fact]
    public async Task A_ready_node_joins_the_members_of_its_group_without_a_warning()
    {
        var host = await App.Start(akka => akka.JoinClusterWhenReady().WithRaft<Tally>(App.Alone()),
            builder => builder.Logging.AddProvider(_log));

        await Eventually.Holds("it is up", () => ClusterOf(host).SelfMember.Status == Akka.Cluster.MemberStatus.Up);
        _log.Told.ShouldBeEmpty();
    }

    // A node that waits to be added is not ready.
    [Theory, Slow, InlineData(true), InlineData(false)]
    public async Task An_unready_node_joins_only_if_the_cluster_may_add_it(bool hasRaftCluster)
    {
        var port = FreePort.Next();
        var waiting = await App.Start(akka => (hasRaftCluster ? akka.WithRaftCluster() : akka)
            .AddHocon("akka.cluster.roles = [raft, raft-node-2]", HoconAddMode.Append)
            .JoinClusterWhenReady($"akka.tcp://story@127.0.0.1:{port}")
            .WithRaft<Tally>(options =>
            {
                (options.ClusterId, options.NodeId, options.Join) = ("other", "2", true);
                (options.Host, options.Port, options.DataDir) = ("127.0.0.1", port, Path.Combine(App.Folder, "2"));
            }));

        // A process that starts later has had at most as much time.
        var ready = await App.Start(akka => akka.JoinClusterWhenReady().WithRaft<Tally>(App.Alone()));
        await Eventually.Holds("the other is up", () => ClusterOf(ready).State.Members.Count == 1);

        if (hasRaftCluster) await Eventually.Holds("it has joined", () => ClusterOf(waiting).State.Members.Count == 1);
        else ClusterOf(waiting).State.Members.ShouldBeEmpty();
    }

    [Fact]
    public async Task Seed_nodes_in_the_settings_would_not_wait_and_so_stop_the_host()
    {
        var seeds = $"akka.cluster.seed-nodes = [\"akka.tcp://story@127.0.0.1:{FreePort.Next()}\"]";

        var start = App.Start(akka =>
            akka.AddHocon(seeds, HoconAddMode.Append).JoinClusterWhenReady().WithRaft<Tally>(App.Alone()));

        (await Should.ThrowAsync<ConfigurationException>(start)).Message.ShouldContain("pass them to that call");
    }

    static Akka.Cluster.Cluster ClusterOf(IHost host) =>
        Akka.Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>());
}
