using System.Net;
using System.Net.Sockets;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Options;

public sealed class OptionsTests : HostedTest
{
    readonly string _address = $"127.0.0.1:{FreePort.Next()}";

    [Fact]
    public async Task A_section_of_the_configuration_sets_the_node_up()
    {
        var settings = await Started(
            ("NodeId", "1"), ("ClusterId", "story"), ("Members:0", $"1={_address}"), ("DataDir", App.Folder),
            ("ElectionTimeoutMin", "00:00:00.7"), ("ElectionTimeoutMax", "2s"), ("MaxCommandSize", "32KiB"),
            ("Rebalance", "False"), ("snapshotentries", "500"), ("GroupId", ""));

        settings.Self.ShouldBe(RaftMember.Parse($"1={_address}"));
        settings.ElectionTimeoutMin.ShouldBe(TimeSpan.FromSeconds(0.7));
        settings.ElectionTimeoutMax.ShouldBe(TimeSpan.FromSeconds(2));
        settings.MaxCommandSize.ShouldBe(32 * 1024);
        settings.Rebalance.ShouldBeFalse();
        settings.SnapshotEntries.ShouldBe(500);
        settings.GroupId.Value.ShouldBe("default");
    }

    [Fact]
    public async Task A_section_sets_the_request_timeout_and_the_address_family()
    {
        var host = await App.Start(With("akka.remote.dot-netty.tcp.dns-use-ipv6 = on",
            [.. Required, ("RequestTimeout", "00:01:30"), ("DnsUseIpv6", "True")]));

        var client = await host.Services.GetRequiredService<IRaft<Tally>>().GetClient();

        client.Settings.RequestTimeout.ShouldBe(TimeSpan.FromSeconds(90));
    }

    [Theory]
    [InlineData("RequestTimeout", "0s", "Raft:RequestTimeout = 0ms")]
    [InlineData("RequestTimeout", "long", "Raft:RequestTimeout = ")]
    [InlineData("DnsUseIpv6", "6", "Raft:DnsUseIpv6 = 6: it must be true or false.")]
    [InlineData("DnsUseIpv6", "true", "Raft:BindHost = 127.0.0.1: it is an IPv4 address")]
    public async Task An_unusable_timeout_or_address_family_is_refused(string key, string value, string error) =>
        (await Refused("", [.. Required, ("BindHost", "127.0.0.1"), (key, value)]))
        .ShouldHaveSingleItem().ShouldStartWith(error);

    [Fact]
    public async Task Errors_name_the_full_path_of_a_key()
    {
        var errors = await Refused("akka.raft.heartbeat-interval = 100ms",
            ("ClusterId", "story"), ("Members:0", $"1={_address}"), ("DataDir", App.Folder),
            ("ElectionTimeoutMin", "5ms"), ("Join:0", "true"), ("MaxComandSize", "5"));

        errors.ShouldBe(
        [
            "Raft:Join: it must be a single value.",
            "Raft:MaxComandSize: there is no such setting. Is MaxCommandSize meant? If an earlier release had it, see "
            + "RELEASE_NOTES.md. Correct the key, or delete it.",
            "Raft:NodeId = \"\": it is required and has no default.",
            "Raft:ElectionTimeoutMin = 5ms: it must be at least four times akka.raft.heartbeat-interval = 100ms.",
        ]);
    }

    [Theory, InlineData("Port", "4051"), InlineData("BindHost", "0.0.0.0")]
    public async Task A_node_that_joins_is_refused_without_an_address(string key, string value) =>
        (await Refused("", [.. Joining, (key, value)]))
        .ShouldHaveSingleItem().ShouldStartWith("Raft:Host is required: with Raft:Join, the node cannot");

    [Fact]
    public async Task A_node_that_joins_may_get_its_address_after_it_is_declared()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(Section("Raft", Joining)).AddHocon(
            $"akka.remote.dot-netty.tcp {{ hostname = 127.0.0.1, port = {FreePort.Next()} }}", HoconAddMode.Prepend));

        (await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup()).Settings.Join.ShouldBeTrue();
    }

    [Fact]
    public async Task Two_nodes_of_one_group_are_refused_before_the_first_one_starts()
    {
        var data = Path.Combine(App.Folder, "data");
        (string, string)[] values = [.. Required[..^1], ("DataDir", data)];
        var host = App.Build(akka =>
            akka.WithRaft<Tally>(Section("Raft", values)).WithRaft<Tally>(Section("Other", values)));

        var refused = await host.StartAsync().ShouldThrowAsync<RaftSettingsException>();

        refused.Errors.ShouldHaveSingleItem().ShouldBe("WithRaft<Tally> and WithRaft<Tally> start the same group, "
            + "\"default\". Give the group that is new a name of its own, in Raft:GroupId or Other:GroupId.");
        Directory.Exists(data).ShouldBeFalse();
    }

    /// <summary>The port is taken, so an ActorSystem would fail with another error.</summary>
    [Theory, InlineData("Members", "nonsense"), InlineData("NodeId", "")]
    public async Task Invalid_settings_are_refused_before_a_port_is_opened(string key, string value)
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var host = App.Build(
            With($"akka.remote.dot-netty.tcp {{ hostname = 127.0.0.1, port = {port} }}", [(key, value)]));

        var refused = await host.StartAsync().ShouldThrowAsync<RaftSettingsException>();

        refused.Errors.ShouldContain(error => error.StartsWith($"Raft:{key} = "));
    }

    [Fact]
    public async Task A_list_that_is_also_set_as_one_value_is_refused()
    {
        var errors = await Refused("", ("NodeId", "1"), ("ClusterId", "story"), ("DataDir", App.Folder),
            ("Members:0", $"1={_address}"), ("Members", "[\"1=127.0.0.1:1\"]"));

        errors.ShouldHaveSingleItem()
            .ShouldStartWith("Raft:Members = [\"1=127.0.0.1:1\"]: it is also set as a list, from Raft:Members:0 on.");
    }

    [Fact]
    public async Task HOCON_sets_what_the_options_leave_out()
    {
        var settings = await Started($$"""
            akka.raft {
              cluster-id = story
              node-id = 2
              groups.orders { members = ["2={{_address}}"], max-command-size = 32KiB }
            }
            """, ("GroupId", "orders"), ("DataDir", App.Folder), ("NodeId", "2"), ("MaxCommandSize", "32768"));

        (settings.GroupId.Value, settings.NodeId.Value, settings.MaxCommandSize).ShouldBe(("orders", "2", 32 * 1024));
    }

    [Fact]
    public async Task A_contradiction_is_an_error()
    {
        var errors = await Refused("akka.raft { node-id = 2, groups.default.max-command-size = 16KiB }",
            ("NodeId", "1"), ("ClusterId", "story"), ("Members:0", $"1={_address}"), ("DataDir", App.Folder),
            ("MaxCommandSize", "32KiB"));

        errors.ShouldBe(
        [
            "Raft:MaxCommandSize = 32KiB: akka.raft.groups.\"default\".max-command-size = 16KiB says something else. "
                + "Remove one of them.",
            "Raft:NodeId = 1: akka.raft.node-id = 2 says something else. Remove one of them.",
        ], ignoreOrder: true);
    }

    [Fact]
    public async Task Errors_of_a_client_name_the_full_path_of_a_key()
    {
        var section = Section("Stock", ("RequestTimeout", "0s"), ("Groupid", "a b"));
        var host = App.Build(akka => akka.WithRaftClient<Tally>(section));

        var refused = await host.StartAsync().ShouldThrowAsync<RaftSettingsException>();

        refused.Errors.Select(error => string.Join(':', error.Split(':').Take(2))).ShouldBe(
            ["Stock:GroupId = \"a b\"", "Stock:ClusterId = ", "Stock:ContactPoints = []",
                "Stock:RequestTimeout = 0ms"]);
    }

    [Fact]
    public void Each_setting_has_an_option()
    {
        var ofNode = OptionKeys.OfNode.Where(option => option.Scope == OptionScope.Group).ToList();
        ofNode.Select(option => option.Key).ShouldBe(Settings.SettingKeys.All.Select(setting => setting.Key));
        // A property under another name than its declaration would be ignored.
        typeof(RaftOptions).GetProperties().Select(property => property.Name)
            .Except(OptionKeys.OfNode.Select(option => option.Parent ?? option.Name)).ShouldBeEmpty();
        var client = RaftSettings.ReferenceConfig.GetConfig("akka.raft.client").AsEnumerable().Select(pair => pair.Key);
        var ofClient = OptionKeys.OfClient.Where(option => option.Scope == OptionScope.Group).ToList();
        ofClient.Select(option => option.Key).ShouldBe(client, ignoreOrder: true);
        typeof(RaftClientOptions).GetProperties().Select(property => property.Name)
            .Except(OptionKeys.OfClient.Select(option => option.Parent ?? option.Name)).ShouldBeEmpty();
        OptionKeys.OfNode.Select(option => option.Key).Where(key => key.StartsWith("akka.raft.tls."))
            .ShouldBe(Transport.TlsSettings.Keys, ignoreOrder: true);
    }

    [Fact]
    public async Task Options_in_code_mean_what_the_settings_mean()
    {
        var alone = App.Alone();
        var host = await App.Start(akka => akka.WithRaft<Tally>(options =>
        {
            alone(options);
            options.HeartbeatInterval = TimeSpan.FromMilliseconds(120.5);
            options.LeaseReads = true;
            options.ClockDriftBound = 0.25;
            options.SnapshotBytes = 1L << 40;
            options.DataDir = Path.Combine(App.Folder, "a \"b\" ${c} # d");
        }));

        var settings = (await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup()).Settings;

        settings.HeartbeatInterval.ShouldBe(TimeSpan.FromMilliseconds(120.5));
        settings.LeaseReads.ShouldBeTrue();
        settings.ClockDriftBound.ShouldBe(0.25);
        settings.SnapshotBytes.ShouldBe(1L << 40);
        settings.DataDir.ShouldEndWith("a \"b\" ${c} # d");
    }

    [Fact]
    public async Task The_default_case_brings_no_warnings()
    {
        var log = new Warnings();
        var host = await App.Start(
            akka => akka.ConfigureLoggers(loggers =>
            {
                loggers.ClearLoggers();
                loggers.AddLoggerFactory();
            }).WithRaft<Tally>(App.Alone()),
            builder => builder.Logging.AddProvider(log));
        var system = host.Services.GetRequiredService<ActorSystem>();
        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        await group.Propose<long>(new Increase(1), HostedApp.Patience);

        Logging.GetLogger(system, "test").Warning("the last one");

        await Eventually.Holds("all warnings are told", () => log.Told.Any(line => line.Contains("the last one")));
        log.Told.Count.ShouldBe(1, string.Join('\n', log.Told));
    }

    (string, string)[] Required =>
        [("NodeId", "1"), ("ClusterId", "story"), ("Members:0", $"1={_address}"), ("DataDir", App.Folder)];

    (string, string)[] Joining => [("NodeId", "1"), ("ClusterId", "story"), ("Join", "true"), ("DataDir", App.Folder)];

    static IConfigurationSection Section(string name, params (string Key, string Value)[] values) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(values.ToDictionary(pair => $"{name}:{pair.Key}", pair => (string?)pair.Value))
            .Build().GetSection(name);

    Task<RaftSettings> Started(params (string Key, string Value)[] values) => Started("", values);

    async Task<RaftSettings> Started(string hocon, params (string Key, string Value)[] values)
    {
        var host = await App.Start(With(hocon, values));
        return (await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup()).Settings;
    }

    async Task<IReadOnlyList<string>> Refused(string hocon, params (string Key, string Value)[] values)
    {
        var host = App.Build(With(hocon, values));
        return (await host.StartAsync().ShouldThrowAsync<RaftSettingsException>()).Errors;
    }

    static Action<AkkaConfigurationBuilder> With(string hocon, (string Key, string Value)[] values) =>
        akka => akka.AddHocon(hocon, HoconAddMode.Append).WithRaft<Tally>(Section("Raft", values));
}
