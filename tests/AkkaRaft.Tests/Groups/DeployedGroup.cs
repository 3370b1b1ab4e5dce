using System.Collections.Concurrent;
using Akka.Event;

namespace AkkaRaft.Tests.Groups;

/// <summary>A group whose nodes are restarted with other builds, and a client that outlives them.</summary>
internal sealed class DeployedGroup : IAsyncDisposable
{
    /// <summary>The setting of the Development environment, with which a build serves despite a finding.</summary>
    public const string AnySchema = $"akka.raft.accept-schema = \"{AkkaRaft.StateMachine.BuildTrial.AnySchema}\"";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly ActorSystem _clientSystem;
    readonly CancellationTokenSource _loadEnds = new();
    readonly List<Task> _load = [];

    public DeployedGroup(int nodes, string more = "")
    {
        Cluster = new LocalCluster(nodes, more: $"akka.raft.client.request-timeout = 60s\n{more}");
        _clientSystem = ActorSystem.Create("tally", ConfigurationFactory
            .ParseString($"akka.remote.dot-netty.tcp.port = {FreePort.Next()}").WithFallback(Cluster.ConfigOf(1)));
        Client = RaftClient.Create(_clientSystem, RaftClientSettings.Create(_clientSystem)
            .WithClusterId(new ClusterId("test")).WithContactPoints(Enumerable.Range(1, nodes).Select(Member)));
    }

    public LocalCluster Cluster { get; }

    public RaftClient Client { get; }

    public ConcurrentQueue<string> Warnings { get; } = [];

    public RaftMember Member(int node) => new(new NodeId($"{node}"), Cluster.AddressOf(node));

    /// <summary>Starts the node with this build, after a clean stop if it runs.</summary>
    public async Task<RaftGroup> Deploy(int node, Func<RaftStateMachine> build, OutboxHandlers? outbox = null,
        Func<RaftSettings, RaftSettings>? change = null)
    {
        if (Cluster.Groups.ContainsKey(node)) await Cluster.Stop(node);
        var (system, warnings) = (Cluster.NewSystem(node), Warnings);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(warnings))), typeof(Warning));
        var settings = RaftSettings.Create(system);
        return Cluster.Groups[node] = Raft.Get(system).Start(Props.CreateBy(new Producer(build)),
            change?.Invoke(settings) ?? settings, outbox ?? new OutboxHandlers());
    }

    /// <summary>Repeats a request until <see cref="EndLoad"/>, which throws if one has failed.</summary>
    public void AddLoad(Func<Task> request) => _load.Add(Task.Run(async () =>
    {
        while (!_loadEnds.IsCancellationRequested) await request();
    }));

    public async Task EndLoad()
    {
        await _loadEnds.CancelAsync();
        await Task.WhenAll(_load);
    }

    public Task ReplicasAreEqual() => Eventually.Holds("all replicas are compared, and equal",
        () => Client.Verify(), check => check.AreAllEqual, Patience);

    public async ValueTask DisposeAsync()
    {
        await _loadEnds.CancelAsync();
        await Task.WhenAll(_clientSystem.Terminate(), Cluster.DisposeAsync().AsTask());
        _loadEnds.Dispose();
    }

    sealed class Producer(Func<RaftStateMachine> build) : IIndirectActorProducer
    {
        public Type ActorType => typeof(RaftStateMachine);

        public ActorBase Produce() => build();

        public void Release(ActorBase actor)
        {
        }
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<string> heard) =>
            Receive<Warning>(warning => heard.Enqueue($"{warning.Message}"));
    }
}
