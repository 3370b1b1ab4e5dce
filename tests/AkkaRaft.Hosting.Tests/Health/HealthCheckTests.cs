using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Tests.Journals;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Health;

public sealed class HealthCheckTests : HostedTest
{
    [Fact]
    public async Task A_node_that_replays_its_journals_is_alive_and_not_ready()
    {
        using var disk = new FaultyDisk();
        var replays = new TaskCompletionSource();
        disk.Replays = replays.Task;
        var host = await Start(disk);

        (await Check(host, "live")).Status.ShouldBe(HealthStatus.Healthy);
        (await Check(host, "ready")).Description.ShouldBe("Node 1 replays its journals.");

        replays.SetResult();
        await BecomesReady(host);
    }

    [Fact, Slow]
    public async Task Nodes_start_one_after_the_other_each_when_the_last_one_is_ready()
    {
        string[] members = [.. Enumerable.Range(1, 3).Select(node => $"{node}=127.0.0.1:{FreePort.Next()}")];
        var hosts = new List<IHost>();
        foreach (var node in new[] { "1", "2", "3" })
        {
            hosts.Add(await Start(options =>
            {
                (options.ClusterId, options.NodeId, options.Members) = ("story", node, members);
                options.DataDir = Path.Combine(App.Folder, node);
            }));
            await BecomesReady(hosts[^1]);   // the first one has no majority
        }

        (await hosts[2].Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(3), HostedApp.Patience))
            .ShouldBe(3);
        foreach (var host in hosts) await BecomesReady(host);
    }

    [Fact]
    public async Task A_node_that_has_just_started_listens_for_a_leader_first()
    {
        var alone = App.Alone();
        var host = await Start(options =>
        {
            alone(options);
            options.Members = [.. options.Members!, $"2=127.0.0.1:{FreePort.Next()}"];   // it never starts
            (options.ElectionTimeoutMin, options.ElectionTimeoutMax) = (TimeSpan.FromHours(1), TimeSpan.FromHours(2));
        });

        await Tells(host, "Node 1 has not heard yet whether there is a leader.");
        (await Check(host, "live")).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_node_is_ready_only_while_it_is_a_member()
    {
        var client = await (await Start(App.Alone())).Services.GetRequiredService<IRaft<Tally>>().GetClient();
        var port = FreePort.Next();
        var joins = await App.Start(akka => akka
            .AddHocon($$"""akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }""",
                HoconAddMode.Append)
            .WithRaft<Tally>(options =>
            {
                (options.ClusterId, options.NodeId, options.Join) = ("story", "2", true);
                options.DataDir = Path.Combine(App.Folder, "2");
            }), builder => builder.Services.AddHealthChecks());
        await Tells(joins, "Node 2 is not a member of its group.");

        await client.AddMember(new RaftMember(new NodeId("2"), $"127.0.0.1:{port}"), timeout: HostedApp.Patience);
        await BecomesReady(joins);

        await client.RemoveMember(new NodeId("2"), timeout: HostedApp.Patience);
        await Tells(joins, "Node 2 was removed from its group.");
    }

    [Fact, Slow]
    public async Task A_node_with_a_full_disk_is_alive_and_becomes_ready_when_space_is_freed()
    {
        using var disk = new FaultyDisk();
        var host = await Start(disk);
        var raft = host.Services.GetRequiredService<IRaft<Counted>>();
        await raft.Propose(new Increase(1), HostedApp.Patience);

        disk.IsFull = true;
        await raft.Propose(new Increase(1), TimeSpan.FromSeconds(1)).ShouldThrowAsync<RaftException>();

        (await Check(host, "live")).Status.ShouldBe(HealthStatus.Healthy);
        var ready = await Check(host, "ready");
        ready.Status.ShouldBe(HealthStatus.Unhealthy);
        ready.Description!.ShouldStartWith("Node 1 waits for its storage");
        ready.Description!.ShouldNotContain("No space left on device");
        ready.Description!.ShouldContain("akkaraft status");

        disk.IsFull = false;
        await BecomesReady(host);
        await raft.Propose(new Increase(1), HostedApp.Patience);
    }

    [Fact]
    public async Task A_node_that_has_failed_permanently_is_neither_alive_nor_ready()
    {
        using var disk = new FaultyDisk();
        var host = await Start(disk, options => options.JournalMaxRestarts = 0);
        var raft = host.Services.GetRequiredService<IRaft<Counted>>();
        await raft.Propose(new Increase(1), HostedApp.Patience);

        disk.HoldsWrites = true;
        var lost = raft.Propose(new Increase(1), TimeSpan.FromSeconds(1));
        disk.NextWrite().Fail("the disk has gone");
        await (await raft.GetGroup()).WhenStopped.WaitAsync(HostedApp.Patience);

        var live = await Check(host, "live");
        live.Status.ShouldBe(HealthStatus.Unhealthy);
        live.Description!.ShouldStartWith("Node 1 has stopped");
        live.Description!.ShouldNotContain("the disk has gone");
        (await Check(host, "ready")).Status.ShouldBe(HealthStatus.Unhealthy);
        await lost.ShouldThrowAsync<RaftException>();
    }

    [Fact]
    public async Task A_node_that_was_asked_to_stop_is_not_ready_and_needs_no_new_process()
    {
        var host = await Start(App.Alone());
        await BecomesReady(host);

        await (await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup()).Stop();

        (await Check(host, "live")).Status.ShouldBe(HealthStatus.Healthy);
        (await Check(host, "ready")).Status.ShouldBe(HealthStatus.Unhealthy);
    }

    Task<IHost> Start(Action<RaftOptions> node) =>
        App.Start(akka => akka.WithRaft<Tally>(node), builder => builder.Services.AddHealthChecks());

    Task<IHost> Start(FaultyDisk disk, Action<RaftOptions>? more = null)
    {
        var alone = App.Alone();
        return App.Start(akka => akka.AddHocon(disk.Config, HoconAddMode.Append).WithRaft<Counted>(options =>
        {
            alone(options);
            options.JournalPluginId = FaultyDisk.PluginId;
            more?.Invoke(options);
        }), builder => builder.Services.AddHealthChecks());
    }

    static async Task<HealthReportEntry> Check(IHost host, string tag)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Contains(tag));
        return report.Entries.ShouldHaveSingleItem().Value;
    }

    static Task Tells(IHost host, string why) => Eventually.Holds($"it is not ready: {why}", () => Check(host, "ready"),
        check => check.Description == why, HostedApp.Patience);

    static Task BecomesReady(IHost host) => Eventually.Holds("the node is ready", () => Check(host, "ready"),
        check => check.Status == HealthStatus.Healthy, HostedApp.Patience);

    /// <summary>It takes no snapshots, for which the journal's plug-in has no store.</summary>
    internal sealed class Counted : RaftStateMachine
    {
        long _value;

        public Counted() => Command<Increase>(increase => _value += increase.By);
    }
}
