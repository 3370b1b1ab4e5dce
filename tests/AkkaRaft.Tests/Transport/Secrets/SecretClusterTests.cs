using System.Net;
using System.Net.Sockets;
using AkkaRaft.Tests.Transport.Roles;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Secrets;

[Trait("Category", "Integration")]
public sealed class SecretClusterTests
{
    static readonly string A = ClusterSecret.New();
    static readonly string B = ClusterSecret.New();
    static readonly FileAway Small = new("a", [1]);
    static readonly NodeId First = new("1");

    [Fact]
    public async Task A_token_can_do_only_what_its_role_allows()
    {
        await using var cluster = new SecretCluster(1, "akka.raft.tls.roles = audit");
        await cluster.Start(A);
        var shop = cluster.Visit(SecretCluster.Token(A, "client:default"));
        var reader = cluster.Visit(SecretCluster.Token(A, "client:default:read-only")).Client;
        var stranger = cluster.Visit(SecretCluster.Token(A, "client:other")).Client;

        (await shop.Client.Propose(Small)).ShouldBe(1);
        (await reader.Query(new Fetch("a", []))).ShouldBe([1]);

        cluster.SystemOf(1).Provider.DefaultAddress.Protocol.ShouldBe("akka.tcp");
        await Should.ThrowAsync<AccessDeniedException>(reader.Propose(Small));
        await Should.ThrowAsync<AccessDeniedException>(stranger.Query(new Fetch("a", [])));
        await Should.ThrowAsync<AccessDeniedException>(shop.Client.TransferLeadership(First));
    }

    [Fact]
    public async Task Only_the_secret_reaches_an_actor_of_the_application()
    {
        await using var cluster = new SecretCluster(1);
        await cluster.Start(A);
        var actor = await Recorder.Start(cluster.SystemOf(1));

        cluster.Visit(SecretCluster.Token(A, "operator")).System.Provider.ResolveActorRef(actor.Path).Tell("token");
        await cluster.LogOf(1).Has("Access is denied", "(role operator)", "needs the role node");
        cluster.Visit(A).System.Provider.ResolveActorRef(actor.Path).Tell("secret");

        (await actor.Next()).ShouldBe("secret");
    }

    [Theory]
    [InlineData("plain", "it accepts only TLS", "it does not use TLS")]
    [InlineData("secret", "use different secrets", "use different secrets")]
    [InlineData("token", "use different secrets", "use different secrets")]
    [InlineData("secured", "it has neither a secret nor certificates", "it uses TLS, and this process has neither")]
    public async Task A_client_that_does_not_fit_is_refused_and_both_sides_say_why(
        string kind, string ofClient, string ofNode)
    {
        await using var cluster = new SecretCluster(1);
        await cluster.Start(kind == "secured" ? null : B);
        var visitor = cluster.Visit(kind switch
        {
            "plain" => null,
            "token" => SecretCluster.Token(A, "operator"),
            _ => A,
        });

        await visitor.KnocksUntil(visitor.Log, ofClient);

        await cluster.LogOf(1).Has("was refused", ofNode);
        (await Should.ThrowAsync<NotLeaderException>(visitor.Client.Propose(Small, TimeSpan.FromMilliseconds(1))))
            .Message.ShouldContain(ofClient);
    }

    [Fact, Slow]
    public async Task Running_nodes_adopt_a_secret_and_rotate_it_by_their_file()
    {
        await using var cluster = new SecretCluster(3);
        await cluster.Start($"none, {A}");
        var plain = cluster.Visit(null);
        var ofA = cluster.Visit(SecretCluster.Token(A, "client:default"));
        await plain.Client.Propose(Small);
        await ofA.Client.Propose(Small);
        (await PlainPeers()).ShouldBe(["127.0.0.1"]);
        CertificateWatch.ProblemOf(cluster.SystemOf(1)).ShouldNotBeNull().ShouldContain("has the entry none");

        // Once the nodes dial with TLS, the status lists only those who still need none.
        cluster.Change($"{A}, none");
        await plain.Client.Propose(Small);
        await plain.System.Terminate();
        await Eventually.Holds("no plain peer", async () => (await PlainPeers()).Count == 0);

        plain = cluster.Visit(null);
        await plain.Client.Propose(Small);
        cluster.Change($"{A}, {B}");
        await Eventually.Holds("the plain client is cut off", async () => (await PlainPeers()).Count == 0);
        await plain.KnocksUntil(plain.Log, "it accepts only TLS");
        var ofB = cluster.Visit(SecretCluster.Token(B, "client:default"));
        await ofB.Client.Propose(Small);

        cluster.Change($"{B}, {A}");
        await ofA.Client.Propose(Small);
        cluster.Change(B);
        await Eventually.Holds("the old token is cut off", async () => await Record.ExceptionAsync(
            () => ofA.Client.Propose(Small, TimeSpan.FromMilliseconds(500))) is NotLeaderException refused
            && refused.Message.Contains("use different secrets"));
        (await ofB.Client.Propose(Small)).ShouldBe(1);
        await Eventually.Holds("healthy", () => CertificateWatch.ProblemOf(cluster.SystemOf(1)) is null);

        async Task<List<string>> PlainPeers() => [.. (await Task.WhenAll(Enumerable.Range(1, 3)
                .Select(node => cluster.Nodes.Groups[node].GetStatus())))
            .SelectMany(status => status.PlainPeers).Distinct()];
    }

    /// <summary>The node's first entry is of no use to such a client.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_node_dials_a_client_with_the_secret_of_its_token(bool dialsPlain)
    {
        await using var cluster = new SecretCluster(1, "akka.remote.use-passive-connections = off");
        await cluster.Start($"{(dialsPlain ? "none" : B)}, {A}");

        var shop = cluster.Visit(
            SecretCluster.Token(A, "client:default"), "akka.remote.dot-netty.tcp.hostname = \"127.0.0.1\"");

        (await shop.Client.Propose(Small)).ShouldBe(1);
    }

    [Fact]
    public async Task Malformed_first_bytes_and_half_open_connections_are_closed()
    {
        await using var cluster = new SecretCluster(1, "akka.raft.tls.handshake-timeout = 1s");
        await cluster.Start(A);
        byte[][] beginnings =
        [
            [],
            [200, 0],
            [200, 0, 0, 0, 0x16, 3, 1],
            [3, 0, 0, 0, 0x16, 3, 1],
            [9, 0, 0, 0, 0x16, 3, 1, 0, 4, 1, 0, 0, 0],
            [4, 0, 0, 0, 1, 2, 3, 4],
            [0, 0, 0, 0, 0, 0, 0, 0],
            [255, 255, 255, 127, 0x16],
            [.. "GET / HTTP/1.1\r\n\r\n"u8],
            [.. Enumerable.Repeat<byte[]>([1, 0, 0, 0, 0x16], 1000).SelectMany(frame => frame)],
        ];

        await Task.WhenAll(beginnings.SelectMany(bytes => Enumerable.Range(0, 10).Select(_ => IsClosed(bytes))));

        // Each kind is logged once. A real handshake may miss the short timeout on a busy machine, and is then retried.
        cluster.LogOf(1).All.Count(line => line.StartsWith("Warning", StringComparison.Ordinal))
            .ShouldBeLessThanOrEqualTo(2 * beginnings.Length);
        (await cluster.Visit(A).Client.Propose(Small)).ShouldBe(1);

        async Task IsClosed(byte[] bytes)
        {
            using var stranger = new TcpClient();
            await stranger.ConnectAsync(IPEndPoint.Parse(cluster.Nodes.AddressOf(1)));
            await stranger.GetStream().WriteAsync(bytes);
            var end = await Record.ExceptionAsync(
                () => stranger.GetStream().CopyToAsync(Stream.Null).WaitAsync(RoleCluster.Patience));
            (end is null or IOException).ShouldBeTrue($"{end}");
        }
    }

    [Fact]
    public async Task A_node_whose_machine_needs_an_unsafe_serializer_serves_only_the_secret()
    {
        const string Newtonsoft = """
            akka.actor.serialization-bindings { "AkkaRaft.Tests.Transport.Roles.FileAway, AkkaRaft.Tests" = json }
            """;
        await using var cluster = new SecretCluster(1, Newtonsoft);
        await cluster.Start(A);

        var shop = cluster.Visit(SecretCluster.Token(A, "client:default"), Newtonsoft);

        await shop.KnocksUntil(shop.Log, "refuses this one", "which builds any type that a client's bytes name");
        (await cluster.Visit(A, Newtonsoft).Client.Propose(Small)).ShouldBe(1);
    }
}
