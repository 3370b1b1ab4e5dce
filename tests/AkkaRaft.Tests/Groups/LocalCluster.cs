using Akka.Actor.Setup;

namespace AkkaRaft.Tests.Groups;

public sealed class Tally : RaftStateMachine
{
    long _value;

    public Tally()
    {
        Command<Increase>(increase =>
            increase.By == 13 ? throw new InvalidOperationException("13 brings bad luck") : _value += increase.By);
        Query<HowMany>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}

/// <summary>13 makes the handler throw.</summary>
public sealed record Increase(long By);

public sealed record HowMany;

/// <summary>A group whose nodes run in this process, with real Akka.Remote and real files.</summary>
public sealed class LocalCluster : IAsyncDisposable
{
    const string Name = "tally";

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-cluster-");
    readonly Dictionary<int, ActorSystem> _systems = [];
    readonly int[] _ports;
    readonly string _initialMembers;
    readonly string _cluster;

    Config _more;

    public LocalCluster(int nodes, string cluster = "test", string more = "")
    {
        (_cluster, _more) = (cluster, ConfigurationFactory.ParseString(more));
        _ports = [.. Enumerable.Range(0, nodes).Select(_ => FreePort.Next())];
        _initialMembers = string.Join(", ", Enumerable.Range(1, nodes).Select(id => $"\"{id}={AddressOf(id)}\""));
    }

    public Dictionary<int, RaftGroup> Groups { get; } = [];

    public string FolderOf(int node) => Path.Combine(_folder.FullName, $"{node}", "default");

    public string AddressOf(int node) => $"127.0.0.1:{_ports[node - 1]}";

    public Config ConfigOf(int node) => _more.WithFallback(ConfigurationFactory.ParseString($$"""
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.log-dead-letters = off
        akka.actor.provider = remote
        akka.remote { retry-gate-closed-for = 10ms, prune-quarantine-marker-after = 5s }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node - 1]}}, tcp-reuse-addr = off }
        akka.raft {
          cluster-id = {{_cluster}}
          node-id = "{{node}}"
          members = [{{_initialMembers}}]
          data-dir = "{{_folder.FullName}}/{{node}}"
        }
        """)).WithFallback(Raft.RemotingConfig());

    /// <summary>For nodes that start from now on; it overrides earlier settings.</summary>
    public void Configure(string more) => _more = ConfigurationFactory.ParseString(more).WithFallback(_more);

    /// <summary>Gives the node a new port. The list of initial members stays.</summary>
    public void Move(int node) => _ports[node - 1] = FreePort.Next();

    public ActorSystem NewSystem(int node, ActorSystemSetup? setup = null) =>
        _systems[node] = ActorSystem.Create(Name,
            (setup ?? ActorSystemSetup.Empty).And(BootstrapSetup.Create().WithConfig(ConfigOf(node))));

    public RaftGroup Start(int node, Func<RaftSettings, RaftSettings>? change = null) => Start<Tally>(node, change);

    public RaftGroup Start<TMachine>(int node, Func<RaftSettings, RaftSettings>? change = null) where TMachine
        : RaftStateMachine, new()
    {
        var system = NewSystem(node);
        var settings = RaftSettings.Create(system);
        return Groups[node] = Raft.Get(system).Start(Props.Create<TMachine>(), change?.Invoke(settings) ?? settings);
    }

    public async Task<RaftClient> StartAll<TMachine>() where TMachine : RaftStateMachine, new()
    {
        for (var node = 1; node <= _ports.Length; node++) Start<TMachine>(node);
        for (var node = 1; node <= _ports.Length; node++) await UsesNewestFormat(node);
        return Groups[1].Client;
    }

    public Task AllHaveStoredTheLog(TimeSpan patience) => Eventually.Holds("no write is in flight", async () =>
    {
        var statuses = await Task.WhenAll(Groups.Values.Select(group => group.GetStatus(patience)));
        return statuses.All(status => status.DurableIndex == statuses.Max(other => other.LastEntry.Index));
    }, patience);

    public Task UsesNewestFormat(int node) => ReachesFormat(node, Formats.Newest);

    public Task ReachesFormat(int node, int format) => Eventually.Holds($"format {format}",
        async () => (await Groups[node].GetStatus()).Upgrade?.Format >= format, TimeSpan.FromMinutes(1));

    /// <summary>
    /// Makes the node the leader. One transfer is not enough: the leader refuses a target that it has not heard from
    /// since its start, and on a busy machine a transfer can exceed the election timeout.
    /// </summary>
    public Task Lead(int node) => Eventually.Holds($"node {node} leads", async () =>
    {
        try
        {
            await Groups[node].TransferLeadership(new NodeId($"{node}"));
            return $"{(await Groups[node].GetStatus()).Role}";
        }
        catch (RaftException failure)
        {
            return failure.Message;
        }
    }, outcome => outcome == nameof(RaftRole.Leader));

    public void DeleteFolderOf(int node) =>
        Directory.Delete(Path.Combine(_folder.FullName, $"{node}"), recursive: true);

    public ActorSystem SystemOf(int node) => _systems[node];

    public async Task<T> Offline<T>(int node, Func<ActorSystem, RaftSettings, Task<T>> work)
    {
        var system = ActorSystem.Create("offline",
            ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(ConfigOf(node)));
        try
        {
            return await work(system, RaftSettings.Create(system));
        }
        finally
        {
            await system.Terminate();
        }
    }

    public string FileNamed(string name) => Path.Combine(_folder.FullName, name);

    public async Task Stop(int node)
    {
        await _systems[node].Terminate();
        _systems.Remove(node);
        Groups.Remove(node);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Values.Select(system => system.Terminate()));
        _folder.Delete(recursive: true);
    }

    /// <summary>The tool's options for all nodes.</summary>
    public string ToolOptions => $"--cluster {_cluster} --system {Name} --peers "
        + string.Join(',', Enumerable.Range(1, _ports.Length).Select(node => $"{node}={AddressOf(node)}"));
}
