using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using AkkaRaft.Samples.Common;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.ClusterLauncher.Traffic;

/// <summary>The launcher's client. Its operations throw <see cref="RaftException"/>.</summary>
internal sealed class ClusterClient : IAsyncDisposable
{
    readonly ActorSystem _system;
    readonly RaftClient _client;

    ClusterClient(ActorSystem system, RaftClient client) => (_system, _client) = (system, client);

    public static ClusterClient Connect(HashmapCluster cluster) =>
        Connect(cluster.Peers, HashmapApp.App.Name, cluster.ConfigFile, cluster.Secret);

    public static ClusterClient Connect(string peers, string clusterId, FileInfo? configFile = null,
        string? secret = null)
    {
        // Akka.Remote's errors about killed nodes would disturb the screen.
        var silence = ConfigurationFactory.ParseString("akka { loglevel = OFF, loggers = [] }");
        var bootstrap = BootstrapSetup.Create()
            .WithConfig(silence.WithFallback(ConfigFile.Over(ProgramHocon.Client(LogLevel.ErrorLevel),
                configFile)));
        var setup = secret is null ? ActorSystemSetup.Create(bootstrap) : bootstrap.And(new RaftSecretSetup(secret));
        var system = ActorSystem.Create("launcher", setup);
        return new ClusterClient(system, RaftClient.Create(system, RaftClientSettings.Default
            .WithClusterId(ClusterId.Parse(clusterId))
            .WithSystemName(HashmapApp.App.Name)
            .WithContactPoints(PeerList.Parse([peers], HashmapApp.BasePort))));
    }

    /// <summary>Returns the node that acknowledged the write.</summary>
    public async Task<NodeId> Put(string key, string json, CancellationToken cancellationToken = default)
    {
        var done = await _client.ProposeDetailed<Answer>(new Put(key, Compact(json)),
            cancellationToken: cancellationToken);
        ThrowIfRefused(done.Value);
        return done.Answerer;
    }

    /// <summary>Linearizable; null for a missing key.</summary>
    public async Task<string?> Get(string key, CancellationToken cancellationToken = default) =>
        (await _client.Query<Answer>(new Get(key), cancellationToken: cancellationToken)).Value;

    public async Task Add(string key, string amount, CancellationToken cancellationToken = default) =>
        ThrowIfRefused(await _client.Propose<Answer>(new Add(key, amount), cancellationToken: cancellationToken));

    /// <summary>A node's own value. The node gets a minute to catch up with <paramref name="minIndex"/>.</summary>
    public async Task<string?> GetLocal(string node, string key, LogIndex minIndex)
    {
        var options = new ReadOptions { Consistency = ReadConsistency.Local, From = ReadFrom.Node(NodeId.Parse(node)),
            MinIndex = minIndex };
        return (await _client.Query<Answer>(new Get(key), options, TimeSpan.FromMinutes(1))).Value;
    }

    /// <summary>Expecting "null" means: the key is missing.</summary>
    public async Task<bool> Cas(string key, string expected, string replacement)
    {
        var done = await _client.Propose<Answer>(new Cas(key, Compact(expected), Compact(replacement)));
        ThrowIfRefused(done);
        return done.Yes;
    }

    /// <exception cref="NotLeaderException">No leader answered in time.</exception>
    public Task<LeaderInfo> FindLeader(TimeSpan timeout, CancellationToken cancellationToken) =>
        _client.FindLeader(timeout, cancellationToken);

    /// <summary>Also updates the members' addresses.</summary>
    public async Task<LeaderInfo?> TryFindLeader(TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await _client.FindLeader(timeout, cancellationToken);
        }
        catch (NotLeaderException)
        {
            return null;
        }
    }

    public RaftClient Raft => _client;

    public Task<LeaderInfo> Transfer(string? to) => _client.TransferLeadership(to is null ? null : NodeId.Parse(to));

    public async Task<RaftStatus?> TryStatus(string node, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await _client.GetStatus(NodeId.Parse(node), timeout, cancellationToken);
        }
        catch (NodeUnreachableException)
        {
            return null;
        }
    }

    public Task<RaftDiagnosis> Diagnose(TimeSpan timeout) => _client.Diagnose(timeout);

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _system.Terminate();
    }

    static string Compact(string json) =>
        JsonValue.TryParse(json, out var value, out var error) ? value : throw new FormatException(error);

    static void ThrowIfRefused(Answer result)
    {
        if (result.Refusal is { } refusal) throw new FormatException(refusal);
    }
}
