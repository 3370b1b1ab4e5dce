using System.Collections.Concurrent;
using AkkaRaft.Events;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaRaft.Cluster.Tests.Stories;

public sealed class Tally : RaftStateMachine
{
    long _value;

    public Tally()
    {
        Command<Increase>(increase => _value += increase.By);
        Command<Stand>(_ => Stand.Ends.Wait(Clustered.Patience));
        Query<HowMany>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}

public sealed record Increase(long By);

public sealed record HowMany;

/// <summary>The handler blocks on each node until the test releases it.</summary>
public sealed record Stand
{
    public static ManualResetEventSlim Ends { get; } = new();
}

/// <summary>One process: a member of the cluster, mostly with a node of the group.</summary>
public sealed class Place
{
    public required ActorSystem System { get; init; }

    public required string Address { get; init; }

    public AkkaCluster Cluster => AkkaCluster.Get(System);

    public RaftGroup? Group { get; set; }

    public RaftClusterGroup? Attached { get; set; }

    /// <summary>From its node and its autopilot, in order.</summary>
    public ConcurrentQueue<RaftEvent> Told { get; } = new();

    public IEnumerable<T> All<T>() where T : RaftEvent => Told.OfType<T>();
}

internal sealed class Scribe(ConcurrentQueue<RaftEvent> told) : UntypedActor
{
    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(RaftEvent));

    protected override void OnReceive(object message)
    {
        if (message is RaftEvent happened) told.Enqueue(happened);
    }
}

/// <summary>
/// Actor systems in this process, with real Akka.Remote, Akka.Cluster and files. A terminated system does not leave
/// the cluster, as if its process were killed; CoordinatedShutdown does.
/// </summary>
public sealed class Clustered : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-clustered-");
    readonly List<ActorSystem> _systems = [];

    public Dictionary<int, Place> Places { get; } = [];

    public Place this[int node] => Places[node];

    /// <summary>Without a node of the group. The first one bootstraps the cluster.</summary>
    public async Task<Place> Join(string roles, string more = "", string provider = "cluster", int node = 0)
    {
        var address = $"127.0.0.1:{FreePort.Next()}";
        var system = ActorSystem.Create("story", ConfigurationFactory.ParseString($$"""
            akka.loglevel = WARNING
            akka.stdout-loglevel = OFF
            akka.log-dead-letters = off
            akka.actor.provider = {{provider}}
            akka.coordinated-shutdown { run-by-actor-system-terminate = off, run-by-clr-shutdown-hook = off, exit-clr = off }
            akka.remote.prune-quarantine-marker-after = 5d
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{address.Split(':')[1]}} }
            akka.cluster { roles = [{{roles}}], gossip-interval = 200ms, leader-actions-interval = 200ms, periodic-tasks-initial-delay = 100ms, log-info = off }
            akka.raft { cluster-id = story, node-id = "{{node}}", data-dir = "{{_folder.FullName}}/{{node}}" }
            {{more}}
            """).WithFallback(Raft.RemotingConfig()));
        _systems.Add(system);
        var place = new Place { System = system, Address = address };
        system.ActorOf(Props.Create(() => new Scribe(place.Told)), "scribe");
        if (provider != "cluster") return place;
        var seed = Places.Values.FirstOrDefault()?.Address
            ?? address;   // whoever is there: the first of all may be gone
        await place.Cluster.JoinAsync(Address.Parse($"akka.tcp://story@{seed}")).WaitAsync(Patience);
        return place;
    }

    /// <summary>With a node that bootstraps the group, or waits to be added.</summary>
    public async Task<Place> Start(int node, IEnumerable<RaftMember>? initialMembers = null, Func<RaftClusterSettings,
        RaftClusterSettings>? cluster = null, string more = "")
    {
        var place = Places[node] = await Join($"raft, raft-node-{node}", more, node: node);
        Run(node, initialMembers, cluster);
        return place;
    }

    /// <summary>Their addresses are known only when they have joined.</summary>
    public async Task Found(int nodes, Func<RaftClusterSettings, RaftClusterSettings>? cluster = null, string more = "")
    {
        for (var node = 1; node <= nodes; node++) Places[node] = await Join($"raft, raft-node-{node}", more,
            node: node);
        var initialMembers = Places.Select(place => new RaftMember(new NodeId($"{place.Key}"), place.Value.Address))
            .ToList();
        foreach (var node in Places.Keys) Run(node, initialMembers, cluster);
        foreach (var place in Places.Values) await place.Group!.WhenReady.WaitAsync(Patience);
    }

    public void Run(int node, IEnumerable<RaftMember>? initialMembers, Func<RaftClusterSettings,
        RaftClusterSettings>? cluster)
    {
        var place = Places[node];
        var settings = RaftSettings.Create(place.System);
        settings = initialMembers is null ? settings.WithMembers().WithJoin(true)
            : settings.WithMembers(initialMembers);
        place.Group = Raft.Get(place.System).Start(Props.Create(() => new Tally()), settings);
        var members = RaftClusterSettings.Create(place.System);
        place.Attached = RaftCluster.Get(place.System).Attach(place.Group, cluster?.Invoke(members) ?? members);
    }

    /// <summary>Its files stay.</summary>
    public async Task Kill(int node)
    {
        await Places[node].System.Terminate().WaitAsync(Patience);
        Places.Remove(node);
    }

    /// <summary>As the node itself reports.</summary>
    public async Task<int> Leader()
    {
        var leader = 0;
        await Eventually.Holds("a node leads", async () =>
        {
            foreach (var (node, place) in Places.Where(place => place.Value.Group is not null).ToList())
            {
                if ((await place.Group!.GetStatus(Patience)).Role == RaftRole.Leader) leader = node;
            }

            return leader != 0;
        }, Patience);
        return leader;
    }

    public Task Holds(string what, Func<bool> look) => Eventually.Holds(what, look, Patience);

    public Task<RaftConfiguration> Configuration(int by) => this[by].Group!.GetConfiguration(Patience);

    /// <summary>The configuration must be committed, too.</summary>
    public Task Becomes(string what, int by, Func<RaftConfiguration, bool> isSo) =>
        Eventually.Holds(what, async () => await Configuration(by) is { IsCommitted: true, IsJoint: false } now
            && isSo(now), Patience);

    /// <summary>As quick as the settings allow.</summary>
    public static RaftClusterSettings Quick(RaftClusterSettings settings) => settings with
    {
        Autopilot = true,
        Interval = TimeSpan.FromMilliseconds(200),
        StableAfter = TimeSpan.FromMilliseconds(600),
        RemoveDeadAfter = TimeSpan.FromSeconds(4),
        RetryAfter = TimeSpan.FromSeconds(1),
        ActionTimeout = TimeSpan.FromSeconds(30),
    };

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        _folder.Delete(recursive: true);
    }
}
