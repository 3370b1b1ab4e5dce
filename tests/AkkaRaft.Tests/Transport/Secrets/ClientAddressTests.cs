using System.Net;
using System.Net.NetworkInformation;
using AkkaRaft.Tests.Groups;
using AkkaRaft.Tests.Transport.Roles;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Secrets;

[Trait("Category", "Integration")]
public sealed class ClientAddressTests
{
    static readonly string Secret = ClusterSecret.New();
    static readonly FileAway Small = new("a", [1]);

    [Fact]
    public async Task Clients_without_a_host_listen_on_loopback_and_each_gets_its_own_answers()
    {
        await using var cluster = new SecretCluster(1);
        await cluster.Start(null);
        const string AkkasPort = "akka.remote.dot-netty.tcp.port = 2552";
        Visitor[] clients = [cluster.Visit(null, AkkasPort), cluster.Visit(null, AkkasPort)];

        for (var round = 0; round < 20; round++)
        {
            var calls = clients.Select((visitor, size) => visitor.Client.Propose(new FileAway("a", new byte[size])));
            (await Task.WhenAll(calls)).ShouldBe([0, 1]);
        }

        var addresses = clients.Select(visitor => visitor.System.Provider.DefaultAddress).ToList();
        addresses.Select(address => address.Host).ShouldBeUnique();
        addresses.ShouldAllBe(address => address.Host.EndsWith(".invalid"));
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            .Where(at => addresses.Any(address => address.Port == at.Port)).Select(at => at.Address)
            .ShouldBe([IPAddress.Loopback, IPAddress.Loopback]);
    }

    /// <summary>The node cannot dial the client, so it must reply over the client's next connection.</summary>
    [Theory, InlineData("plain"), InlineData("secret"), InlineData("token")]
    public async Task A_client_gets_answers_again_after_its_connection_was_cut(string kind)
    {
        var port = FreePort.Next();
        await using var cluster = new SecretCluster(1);
        var publicPort = IPEndPoint.Parse(cluster.Nodes.AddressOf(1)).Port;
        cluster.Nodes.Configure($"akka.remote.dot-netty.tcp {{ port = {port}, public-port = {publicPort} }}");
        await cluster.Start(kind == "plain" ? null : Secret);
        var client = cluster.Visit(kind switch
        {
            "plain" => null,
            "secret" => Secret,
            _ => SecretCluster.Token(Secret, "client:default"),
        }).Client;

        for (var connection = 0; connection < 3; connection++)
        {
            using var link = new PausableLink(port, publicPort);
            (await client.Propose(Small)).ShouldBe(1);
        }
    }

    [Fact]
    public async Task A_node_needs_an_address()
    {
        await using var cluster = new LocalCluster(1, more: "akka.remote.dot-netty.tcp.hostname = \"\"");

        Should.Throw<RaftSettingsException>(() => cluster.Start(1)).Message.ShouldContain("hostname is not set");
    }
}
