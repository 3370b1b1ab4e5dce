using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Options;

/// <summary>Certificates as a company's certificate authority issues them.</summary>
public sealed class CertificateTests : HostedTest
{
    readonly Warnings _warnings = new();

    [Theory]
    [InlineData(TestAuthority.ServerAuth, "clientAuth")]
    [InlineData(TestAuthority.ClientAuth, "serverAuth")]
    public async Task A_node_with_peers_needs_both_usages(string only, string missing)
    {
        using var authority = new TestAuthority(App.Folder, "company");

        (await RefusalOf(Node(authority.Issue("node", onlyFor: only), authority, hasPeer: true)))
            .ShouldContain($"is not valid for {missing}");
    }

    [Fact]
    public async Task A_single_node_for_servers_only_warns_and_serves_a_client_for_clients_only()
    {
        using var authority = new TestAuthority(App.Folder, "company");
        var host = Node(authority.Issue("node", onlyFor: TestAuthority.ServerAuth), authority, hasPeer: false);
        await host.StartAsync();
        var node = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        var client = await App.Start(akka => akka.WithRaftClient<Tally>(options =>
        {
            (options.ClusterId, options.Host, options.Port) = ("story", "127.0.0.1", 0);
            options.ContactPoints = [$"{node.Settings.Members[0]}"];
            Use(options.Tls, authority.Issue("client", onlyFor: TestAuthority.ClientAuth), authority);
        }));

        (await client.Services.GetRequiredService<IRaft<Tally>>().Propose<long>(new Increase(2), HostedApp.Patience))
            .ShouldBe(2);
        await Warns("is not valid for clientAuth");
    }

    [Fact]
    public async Task A_renewal_that_loses_a_usage_is_not_used()
    {
        using var authority = new TestAuthority(App.Folder, "company");
        var host = Node(authority.Issue("node"), authority, hasPeer: true);
        await host.StartAsync();
        var node = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();

        authority.Issue("node", onlyFor: TestAuthority.ServerAuth);
        // A handshake reloads the files.
        using var caller = new System.Net.Sockets.TcpClient();
        await caller.ConnectAsync(System.Net.IPEndPoint.Parse(node.Settings.Members[0].Address));

        await Warns("the previous one stays in use", "is not valid for clientAuth");
    }

    [Fact]
    public async Task An_issuing_authority_without_its_root_is_named()
    {
        using var root = new TestAuthority(App.Folder, "company");
        using var issuing = new TestAuthority(App.Folder, "branch", root);

        var refusal = await RefusalOf(Node(issuing.Issue("node"), issuing, hasPeer: true));

        refusal.ShouldContain("\"CN=branch\", an intermediate");
        refusal.ShouldContain("\"CN=company\"");
        refusal.ShouldNotContain("Make a new one");
    }

    [Fact]
    public async Task An_expiring_certificate_degrades_the_health_until_its_renewal_and_the_node_stays_ready()
    {
        using var authority = new TestAuthority(App.Folder, "company");
        var host = Node(authority.Issue("node", end: DateTimeOffset.UtcNow.AddDays(3)), authority, hasPeer: false);
        await host.StartAsync();
        Task<HealthReport> Check(params string[] tags) => host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Overlaps(tags));

        await Eventually.Holds("ready", () => Check("ready", "live"), all => all.Status == HealthStatus.Healthy);
        var tls = (await Check("tls")).Entries.ShouldHaveSingleItem().Value;
        tls.Status.ShouldBe(HealthStatus.Degraded);
        tls.Description.ShouldNotBeNull().ShouldContain("expires in 3 days");

        authority.Issue("node");
        await Eventually.Holds("renewed", () => Check("tls"), all => all.Status == HealthStatus.Healthy);
    }

    Task Warns(params string[] parts) =>
        Eventually.Holds(parts[0], () => _warnings.Told.Any(line => parts.All(line.Contains)));

    static async Task<string> RefusalOf(IHost host) =>
        $"{(await Record.ExceptionAsync(() => host.StartAsync())).ShouldNotBeNull()}";

    IHost Node(TestCertificate certificate, TestAuthority authority, bool hasPeer) => App.Build(akka => akka
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
        .WithRaft<Tally>(App.Alone() + (options =>
        {
            if (hasPeer) options.Members = [.. options.Members!, $"2=127.0.0.1:{FreePort.Next()}"];
            options.DataDir = Path.Combine(App.Folder, "data");
            Use(options.Tls, certificate, authority);
        })), builder => builder.Logging.AddProvider(_warnings));

    static void Use(RaftTlsOptions tls, TestCertificate certificate, TestAuthority authority) =>
        (tls.Certificate, tls.PrivateKey, tls.Authority) = (certificate.Certificate, certificate.Key, authority.File);
}
