using Akka.Hosting;
using AkkaRaft.Cluster;
using AkkaRaft.Hosting.Tests.Options;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class ClusterTests : HostedTest
{
    readonly Warnings _log = new();

    [Fact]
    public async Task A_group_of_a_host_knows_the_members_of_the_cluster()
    {
        var host = await Start("raft, raft-node-1");

        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        var attached = RaftCluster.Get(host.Services.GetRequiredService<ActorSystem>()).Attached(group);

        await Eventually.Holds("the member is known", () => attached.Status.Members is [{ Id.Value: "1" }]);
        attached.Settings.MaxVoters.ShouldBe(7);
        _log.Told.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_host_whose_roles_do_not_fit_its_node_does_not_start() =>
        (await Start("raft, raft-node-2").ShouldThrowAsync<RaftSettingsException>()).Errors[0]
            .ShouldContain("raft-node-1");

    Task<IHost> Start(string roles)
    {
        var (alone, options) = (App.Alone(), new RaftOptions());
        alone(options);
        var address = options.Members![0].Split('=')[1];
        return App.Start(akka => akka
            .AddHocon($$"""
                akka.cluster { roles = [{{roles}}], seed-nodes = ["akka.tcp://story@{{address}}"] }
                """, HoconAddMode.Append)
            .WithRaftCluster(settings => settings with { MaxVoters = 7 })
            .WithRaft<Tally>(alone), builder => builder.Logging.AddProvider(_log));
    }
}
