using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Options;

/// <summary>Addresses, TLS, discovery and auto-join from a section.</summary>
public sealed class OneConfigurationTests : HostedTest
{
    const string Tcp = "akka.remote.dot-netty.tcp";
    const string Pods = """["a-0=a-0.nodes:4051", "a-1=a-1.nodes:4051", "a-2=a-2.nodes:4051"]""";

    [Theory]
    [InlineData("NodeId=a-1", "a-1.nodes 4051  ")]
    [InlineData("NodeId=a-7", "a-7.nodes 4051  ")]
    [InlineData("NodeId=a-7 BindHost=0.0.0.0", "0.0.0.0 4051 a-7.nodes ")]
    [InlineData("NodeId=a-7 Host=other BindPort=9", "other 9 other 4051")]
    public void A_node_binds_where_others_reach_it_unless_told_otherwise(string values, string bindAndPublic)
    {
        var hocon = App.Build(With($"AutoJoin=true {values}", Pods)).Services
            .GetRequiredService<AkkaConfigurationBuilder>().Configuration.Value;

        string.Join(' ', ((string[])["hostname", "port", "public-hostname", "public-port"])
            .Select(key => hocon.GetString($"{Tcp}.{key}", ""))).ShouldBe(bindAndPublic);
    }

    [Theory]
    [InlineData("AutoJoin=true", """["1=a:1", "2=b:1"]""", "Raft:Members = [2 members]: with Raft:AutoJoin = on it")]
    [InlineData("AutoJoin=true NodeId=4", """["1=a:1", "2=b:1", "3=c:1"]""", "Raft:Host is required")]
    [InlineData("AutoJoin=true Join=true", Pods, "Raft:Join = on: with Raft:AutoJoin = on")]
    [InlineData("AutoJoin=true MaxFormat=6", Pods, "Raft:MaxFormat = 6: it must be at least 7. Finish the upgrade")]
    [InlineData("AutoJoin=true Port=70000", Pods, "Raft:Port = 70000: it must be a port")]
    [InlineData("AutoJoin=true Host=a:4051", Pods, "Raft:Host = a:4051: it must be a host name")]
    [InlineData("AutoJoin=true Tls=true", Pods, "Raft:Tls = true: it must be a section")]
    [InlineData("AutoJoin=true Tls:Certficate=x", Pods, "Raft:Tls:Certficate: there is no such setting. Is Tls:Certif")]
    [InlineData("AutoJoin=true Tls:Certificate=none", Pods, "Raft:Tls:Authority is not set")]
    [InlineData("AutoJoin=true Backup:Keep=3", Pods, "Raft:Backup:Folder")]
    [InlineData("AutoJoin=true Backup:Folder=b Backup:Keep=0", Pods, "Raft:Backup:Keep = ")]
    [InlineData("AutoJoin=true Backup:Folder=b Backup:Schedule=daily", Pods, "Raft:Backup:Schedule = ")]
    [InlineData("AutoJoin=true DataDir=d Backup:Folder=d/b", Pods, "Raft:Backup:Folder = ")]
    public async Task What_cannot_work_is_refused_by_its_name(string values, string members, string error)
    {
        var refused = await App.Build(With(values, members)).StartAsync().ShouldThrowAsync<RaftSettingsException>();

        refused.Errors.ShouldContain(said => said.StartsWith(error), refused.Message);
    }

    [Fact]
    public void The_node_id_is_the_first_label_of_the_host_name() =>
        RaftSettings.Create(ConfigurationFactory.ParseString("auto-join = on")).NodeId.Value
            .ShouldBe(Environment.MachineName.Split('.')[0], StringCompareShould.IgnoreCase);

    /// <summary>The fourth node's list of initial members is out of date, and the client has none.</summary>
    [Fact, Slow]
    public async Task A_joining_node_and_a_client_find_the_cluster_through_discovery()
    {
        int[] ports = [.. Enumerable.Range(0, 7).Select(_ => FreePort.Next())];
        string Members(int from) =>
            $"[{string.Join(", ", ports[from..(from + 3)].Select((port, i) => $"\"{i + 1}=127.0.0.1:{port}\""))}]";
        var discovery = $$"""
            akka.discovery.method = config
            akka.discovery.config.services.tally.endpoints = ["127.0.0.1:{{ports[1]}}"]
            """;
        for (var node = 1; node <= 3; node++) await App.Start(With($"AutoJoin=true NodeId={node}", Members(0)));

        await App.Start(akka =>
            With($"AutoJoin=true NodeId=4 Host=127.0.0.1 Port={ports[3]} Discovery=tally", Members(4))(
            akka.AddHocon(discovery, HoconAddMode.Append)));
        var outside = await App.Start(akka =>
            akka.AddHocon(discovery, HoconAddMode.Append).WithRaftClient<Tally>(options =>
            (options.ClusterId, options.Discovery, options.Host, options.Port) = ("story", "tally", "127.0.0.1", 0)));

        var client = await outside.Services.GetRequiredService<IRaft<Tally>>().GetClient();
        (await client.Query<long>(new HowMany(), new ReadOptions { Consistency = ReadConsistency.Local },
            HostedApp.Patience))
            .ShouldBe(0);
        (await client.Propose<long>(new Increase(2), HostedApp.Patience)).ShouldBe(2);
        await Eventually.Holds("four voters", async () => (await client.GetConfiguration(HostedApp.Patience))
            .Voters.Count() == 4);
        await Eventually.Holds("four answers", async () => (await client.Diagnose()).Explanations.Count == 4);
    }

    [Fact]
    public async Task Discovery_without_a_method_is_refused()
    {
        var host = App.Build(akka => akka.WithRaft<Tally>(App.Alone() + (options => options.Discovery = "tally")));

        (await host.StartAsync().ShouldThrowAsync<RaftSettingsException>())
            .Message.ShouldContain("akka.discovery.method");
    }

    [Fact]
    public void The_tool_gets_each_group_of_a_service()
    {
        var hocon = AppSettings.ToHocon(new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Orleans:ClusterId"] = "not ours",
            ["Groups:Europe:ClusterId"] = "shop", ["Groups:Europe:GroupId"] = "eu", ["Groups:Europe:Members"] = Pods,
            ["Groups:Europe:DataDir"] = "europe",
            ["Raft:ClusterId"] = "shop", ["Raft:Members"] = Pods, ["Raft:SystemName"] = "system",
        }).Build());

        var client = RaftClientSettings.Create(hocon.GetConfig("akka.raft"));
        (client.ClusterId.Value, client.SystemName, client.ContactPoints.Length).ShouldBe(("shop", "system", 3));
        RaftSettings.Create(hocon, "eu", null).DataDir.ShouldBe("europe");
    }

    Action<AkkaConfigurationBuilder> With(string values, string members)
    {
        var all = values.Split(' ').Select(value => value.Split('='))
            .ToDictionary(pair => pair[0], string? (pair) => pair[1]);
        (all["ClusterId"], all["Members"]) = ("story", members);
        all.TryAdd("DataDir", Path.Combine(App.Folder, all.GetValueOrDefault("NodeId") ?? "node"));
        var section = new ConfigurationBuilder()
            .AddInMemoryCollection(all.ToDictionary(pair => $"Raft:{pair.Key}", pair => pair.Value)).Build()
            .GetSection("Raft");
        return akka => akka.WithRaft<Tally>(section);
    }
}
