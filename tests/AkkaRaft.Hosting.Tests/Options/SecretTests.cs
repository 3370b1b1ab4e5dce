using System.Net;
using System.Net.NetworkInformation;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Options;

public sealed class SecretTests : HostedTest
{
    static readonly string Secret = ClusterSecret.New();

    [Theory, InlineData("Members:0", "1=192.0.2.1:4051"), InlineData("BindHost", "0.0.0.0")]
    public async Task A_node_beyond_loopback_needs_a_secret(string key, string value)
    {
        var host = App.Build(akka => akka.WithRaft<Tally>(Settings((key, value)).GetSection("Raft")));

        (await host.StartAsync().ShouldThrowAsync<RaftSettingsException>())
            .Message.ShouldContain("akkaraft secret new");
    }

    [Fact]
    public async Task A_node_with_a_token_is_refused_before_it_listens()
    {
        using var secret = new ClusterSecret(Secret);
        var settings = Settings(("Secret", secret.Issue("ann", Authorization.CertificateRole.Operator)));
        var host = App.Build(akka => akka.WithRaft<Tally>(settings.GetSection("Raft")));

        var refusal = await host.StartAsync().ShouldThrowAsync<RaftSettingsException>();

        refusal.Message.ShouldStartWith("The process refuses to start:");
        refusal.Message.ShouldContain("a node needs the secret itself");
    }

    [Fact]
    public async Task Clients_need_no_address_and_open_no_port_to_other_machines()
    {
        var settings = Settings(("Secret", Secret));
        await App.Start(akka => akka.WithRaft<Tally>(settings.GetSection("Raft")));
        List<Address> addresses = [];

        for (var client = 1; client <= 2; client++)
        {
            var host = await App.Start(akka => akka.WithRaftClient<Tally>(options =>
                (options.ClusterId, options.ContactPoints, options.Secret) =
                ("story", [settings["Raft:Members:0"]!], Secret)));
            (await host.Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(1), HostedApp.Patience))
                .ShouldBe(client);
            addresses.Add(SystemOf(host).Provider.DefaultAddress);
        }

        addresses.Select(address => address.Host).ShouldBeUnique();
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            .Where(at => addresses.Any(address => address.Port == at.Port)).Select(at => at.Address)
            .ShouldBe([IPAddress.Loopback, IPAddress.Loopback]);
    }

    [Fact]
    public async Task None_beside_a_secret_degrades_the_health_and_the_secret_stays_out_of_HOCON()
    {
        var settings = Settings(("Secret:0", "none"), ("Secret:1", Secret));
        var host = await App.Start(akka => akka.WithRaft<Tally>(settings.GetSection("Raft")));

        var tls = await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Contains("tls"));

        tls.Status.ShouldBe(HealthStatus.Degraded);
        tls.Entries.Single().Value.Description.ShouldNotBeNull().ShouldContain("has the entry none");
        SystemOf(host).Settings.Config.ToString(includeFallback: true).ShouldNotContain(Secret);
        AppSettings.ToHocon(settings).ToString(includeFallback: true).ShouldNotContain(Secret);
        AppSettings.SecretOf(settings).ShouldBe($"none,{Secret}");
    }

    [Fact]
    public async Task Two_secrets_in_one_process_are_refused_and_not_shown()
    {
        var other = ClusterSecret.New();
        var host = App.Build(akka => akka.WithRaftSecret(other)
            .WithRaft<Tally>(Settings(("Secret", Secret)).GetSection("Raft")));

        var refusal = $"{await host.StartAsync().ShouldThrowAsync<RaftSettingsException>()}";

        refusal.ShouldContain("Raft:Secret differs from another secret of this process");
        refusal.ShouldNotContain(Secret);
        refusal.ShouldNotContain(other);
    }

    /// <summary>As a bare seed node, with Akka.Remote's own transport.</summary>
    [Fact]
    public async Task A_process_without_a_group_reaches_a_node_with_the_secret()
    {
        var node = await App.Start(akka => akka.WithRaft<Tally>(Settings(("Secret", Secret)).GetSection("Raft")));
        var seed = await App.Start(akka => akka.WithRaftSecret(Secret).AddHocon(
            "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }",
            HoconAddMode.Prepend));

        var found = await SystemOf(seed).ActorSelection($"{SystemOf(node).Provider.DefaultAddress}/user")
            .ResolveOne(HostedApp.Patience);

        found.Path.Address.ShouldBe(SystemOf(node).Provider.DefaultAddress);
    }

    [Fact]
    public async Task A_process_without_a_group_does_not_run_with_a_secret_that_it_ignores()
    {
        var host = App.Build(akka => akka.WithRaftSecret(Secret).AddHocon("""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, applied-adapters = [] }
            """, HoconAddMode.Prepend));

        $"{await Record.ExceptionAsync(() => host.StartAsync())}".ShouldContain("does not name raft-tls");
    }

    [Fact]
    public async Task The_secret_works_beside_an_adapter_of_the_application()
    {
        const string Own = "akka.remote.dot-netty.tcp.applied-adapters = [gremlin]";
        var settings = Settings(("Secret", Secret));
        await App.Start(akka => akka.AddHocon(Own, HoconAddMode.Prepend).WithRaft<Tally>(settings.GetSection("Raft")));

        var client = await App.Start(akka => akka.AddHocon(Own, HoconAddMode.Prepend).WithRaftClient<Tally>(options =>
            (options.ClusterId, options.ContactPoints, options.Secret) =
            ("story", [settings["Raft:Members:0"]!], Secret)));

        (await client.Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(1), HostedApp.Patience))
            .ShouldBe(1);
    }

    [Fact]
    public async Task A_test_in_memory_ignores_the_secret()
    {
        var host = await App.Start(
            akka => akka.WithRaft<Tally>(Settings(("Secret", "/run/secrets/absent")).GetSection("Raft")),
            builder => builder.Services.UseInMemoryRaft());

        (await host.Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(1), HostedApp.Patience))
            .ShouldBe(1);
    }

    static ExtendedActorSystem SystemOf(IHost host) =>
        (ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>();

    IConfiguration Settings(params (string Key, string Value)[] more)
    {
        var all = new Dictionary<string, string?>
        {
            ["Raft:ClusterId"] = "story",
            ["Raft:NodeId"] = "1",
            ["Raft:Members:0"] = $"1=127.0.0.1:{FreePort.Next()}",
            ["Raft:DataDir"] = App.Folder,
        };
        foreach (var (key, value) in more) all[$"Raft:{key}"] = value;
        return new ConfigurationBuilder().AddInMemoryCollection(all).Build();
    }
}
