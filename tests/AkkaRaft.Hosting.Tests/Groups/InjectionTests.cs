using Akka.Hosting;
using AkkaRaft.Hosting.Starting;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class InjectionTests : HostedTest
{
    static readonly TimeSpan Patience = HostedApp.Patience;

    [Fact]
    public async Task An_operation_waits_for_the_start_of_the_host()
    {
        var host = App.Build(akka => akka.WithRaft<Tally>(App.Alone()));
        var early = host.Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(3), Patience);
        early.IsCompleted.ShouldBeFalse();

        await host.StartAsync();

        (await early).ShouldBe(3);
    }

    [Fact]
    public async Task An_operation_waits_no_longer_than_its_time_out()
    {
        var time = new FakeTimeProvider();
        var raft = new InjectedRaft<Tally>(new HostedGroups(time));
        var early = raft.Propose<long>(new Increase(3), TimeSpan.FromSeconds(2), default);

        time.Advance(TimeSpan.FromSeconds(1.9));
        early.IsCompleted.ShouldBeFalse();
        time.Advance(TimeSpan.FromSeconds(0.1));

        var error = await early.ShouldThrowAsync<GroupNotRunningException>();
        error.IsSurelyNotApplied.ShouldBeTrue();
        error.Message.ShouldStartWith("IRaft<Tally> has not started within 2 s.");
    }

    [Fact]
    public async Task All_operations_reach_the_group()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone()));
        var raft = host.Services.GetRequiredService<IRaft<Tally>>();

        await raft.Propose(new Increase(1), Patience);
        var written = await raft.ProposeDetailed<long>(new Increase(2), Patience);

        written.Value.ShouldBe(3);
        (await raft.Query<long>(new HowMany(), timeout: Patience)).ShouldBe(3);
        var own = new ReadOptions { Consistency = ReadConsistency.Local, MinIndex = written.Index };
        (await raft.Query<long>(new HowMany(), own, Patience)).ShouldBe(3);
        (await raft.QueryDetailed<long>(new HowMany(), own, Patience)).Answerer.ShouldBe(new NodeId("1"));
        (await raft.GetGroup()).ShouldBe(Raft.Get(host.Services.GetRequiredService<ActorSystem>()).Group());
        (await raft.GetClient()).ShouldBe((await raft.GetGroup()).Client);
    }

    [Fact]
    public async Task Two_groups_of_one_type_are_keyed_services()
    {
        var alone = App.Alone();
        var host = await App.Start(akka => akka.WithRaft<Tally>(Named("eu")).WithRaft<Tally>(Named("us")));

        IRaft<Tally> Of(string group) => host.Services.GetRequiredKeyedService<IRaft<Tally>>(group);
        (await Of("eu").Propose<long>(new Increase(3), Patience)).ShouldBe(3);
        (await Of("us").Propose<long>(new Increase(4), Patience)).ShouldBe(4);
        (await Of("eu").Query<long>(new HowMany(), timeout: Patience)).ShouldBe(3);

        var unnamed = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup()
            .ShouldThrowAsync<GroupNotRunningException>();
        unnamed.Message.ShouldBe("IRaft<Tally> identifies several groups: \"eu\", \"us\". Name one: "
            + "[FromKeyedServices(\"eu\")]. Nothing was sent.");
        var unknown = await Of("asia").GetGroup().ShouldThrowAsync<GroupNotRunningException>();
        unknown.Message.ShouldBe("IRaft<Tally> with the key \"asia\" has no such group. There are: \"eu\", "
            + "\"us\". Nothing was sent.");

        Action<RaftOptions> Named(string group) => options =>
        {
            alone(options);
            options.GroupId = group;
        };
    }

    [Fact]
    public async Task A_type_without_a_group_is_refused_at_once()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone()));

        var error = await host.Services.GetRequiredService<IRaft<string>>().GetClient(Timeout.InfiniteTimeSpan)
            .ShouldThrowAsync<GroupNotRunningException>();

        error.Message.ShouldBe(
            "IRaft<String> has no group: call WithRaft<String> or WithRaftClient<String> in AddAkka. "
            + "Nothing was sent.");
    }

    [Fact]
    public async Task A_client_uses_a_group_that_runs_elsewhere()
    {
        string address = "";
        var alone = App.Alone();
        await App.Start(akka => akka.WithRaft<Tally>(options =>
        {
            alone(options);
            address = options.Members![0];
        }));
        var elsewhere = await App.Start(akka => akka
            .AddHocon("akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }", HoconAddMode.Append)
            .WithRaftClient<HowMany>(options => (options.ClusterId, options.ContactPoints) = ("story", [address])));
        var raft = elsewhere.Services.GetRequiredService<IRaft<HowMany>>();

        (await raft.Propose<long>(new Increase(3), Patience)).ShouldBe(3);
        (await raft.Query<long>(new HowMany(), timeout: Patience)).ShouldBe(3);
        (await raft.GetGroup().ShouldThrowAsync<GroupNotRunningException>()).Message.ShouldContain("Use GetClient.");
    }
}
