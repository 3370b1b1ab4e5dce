using Akka.Actor.Setup;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Groups;
using AkkaRaft.Tests.Transport.Roles;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Secrets;

/// <summary>Nodes on loopback that share a file of secrets, and clients with any secret or token.</summary>
internal sealed class SecretCluster(int nodes, string more = "") : IAsyncDisposable
{
    readonly Dictionary<int, Lines> _lines = [];

    public TlsSystems Others { get; } = new();

    public LocalCluster Nodes { get; } = new(nodes, more: $$"""
        akka { loglevel = INFO, loggers = ["{{typeof(Lines.Writer).AssemblyQualifiedName}}"] }
        {{more}}
        """);

    string SecretFile => Path.Combine(Others.Folder, "raft.secret");

    public static string Token(string secret, string role)
    {
        using var issuer = new ClusterSecret(secret);
        return issuer.Issue("shop", CertificateRole.Parse(role));
    }

    public Lines LogOf(int node) => _lines[node];

    public ExtendedActorSystem SystemOf(int node) => (ExtendedActorSystem)Nodes.SystemOf(node);

    /// <summary>Starts all nodes with this list; null for no setting.</summary>
    public async Task Start(string? list)
    {
        File.WriteAllText(SecretFile, list);
        for (var node = 1; node <= nodes; node++)
        {
            var setup = ActorSystemSetup.Create(_lines[node] = new Lines());
            var system = Nodes.NewSystem(node, list is null ? setup : setup.And(new RaftSecretSetup(SecretFile)));
            Nodes.Groups[node] = Raft.Get(system).Start(Props.Create<Cabinet>(), RaftSettings.Create(system));
        }

        for (var node = 1; node <= nodes; node++) await Nodes.UsesNewestFormat(node);
    }

    /// <summary>Gives all nodes a new list, which each reads at its next handshake or within a second.</summary>
    public void Change(string list) => File.WriteAllText(SecretFile, list);

    /// <summary>A client that names no host, unless <paramref name="hocon"/> does.</summary>
    public Visitor Visit(string? secret, string hocon = "")
    {
        var (system, lines) = Others.Start(
            $"{TlsSystems.WithAdapter}\nakka.remote.dot-netty.tcp.hostname = \"\"\n{hocon}", secret: secret);
        RegisteredSerializers.Ensure(system);
        return new Visitor(system, lines, RaftClient.Create(system, RaftClientSettings.Default
            .WithClusterId(new ClusterId("test")).WithSystemName("tally").WithRequestTimeout(RoleCluster.Patience)
            .WithContactPoints(
                Enumerable.Range(1, nodes).Select(node => RaftMember.Parse($"{node}={Nodes.AddressOf(node)}")))));
    }

    public async ValueTask DisposeAsync()
    {
        await Nodes.DisposeAsync();
        await Others.DisposeAsync();
    }
}
