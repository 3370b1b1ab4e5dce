using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary>AkkaRaft with its defaults; <c>settings</c> is HOCON that overrides them.</summary>
internal sealed class RaftContender(string name = "akkaraft", string settings = "") : IContender
{
    public DelayRelay? Relay { get; init; }

    /// <summary>The benchmark assembly of another build, which then runs the nodes and the client.</summary>
    public string? Build { get; init; }

    public int Nodes { get; init; } = 3;

    public string Name => name;

    public string Settings => settings;

    /// <summary>HOCON that overrides <see cref="Settings"/> for the client.</summary>
    public string ClientSettings { get; init; } = "";

    public string Title { get; init; } = "AkkaRaft";

    public string Durability => "synced (fdatasync) to the WAL on a majority, and applied by the leader";

    public bool ReadsByLease => ConfigurationFactory.ParseString(settings).GetBoolean("akka.raft.lease-reads");

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes) =>
        await RaftCluster.Start(this, folder, nodes, settings, Relay);

    public Task<IStoreClient> Connect(string endpoints)
    {
        var system = RaftHocon.SystemOf("bench-client",
            ConfigurationFactory.ParseString(settings).WithFallback(RaftHocon.OurClient));
        var config = system.Settings.Config;
        var groups = RaftHocon.GroupsOf(config)
            .SelectMany(group => Enumerable.Repeat(group, config.GetInt("bench.clients", 1)));
        RaftClient[] clients = [.. groups.Select(group => RaftClient.Create(system,
            RaftClientSettings.Default.WithClusterId(RaftHocon.Cluster).WithGroupId(group)
                .WithSystemName(RaftHocon.SystemName)
                .WithContactPoints(endpoints.Split(',').Select(RaftMember.Parse))))];
        var machine = config.GetString("bench.machine");
        return Task.FromResult<IStoreClient>(machine switch
        {
            _ when clients.Length > 1 => new ManyClients(clients, system),
            CoordinationClient.Machine => new CoordinationClient(clients[0], system),
            DeterministicLedger.Name or TransactionalLedger.Name => new LedgerClient(clients[0], system),
            _ => new RaftStoreClient(clients[0], system)
            {
                ExpectsFailures = machine == TableMachine.Throwing,
                Reads = config.GetBoolean("akka.raft.lease-reads")
                    ? ReadConsistency.Lease : ReadConsistency.Linearizable,
            },
        });
    }
}

/// <summary>Its processes can put load on the cluster from inside.</summary>
internal sealed class RaftCluster : ProcessCluster<WorkerProcess>
{
    readonly string _folder;
    readonly string[] _settings;
    readonly string? _build;

    RaftCluster(string folder, string[] settings, string endpoints, RaftStoreClient client, string? build)
        : base(settings.Length, endpoints, client)
    {
        _folder = folder;
        _settings = settings;
        _build = build;
        Client = client.Raft;
    }

    public RaftClient Client { get; }

    public IEnumerable<long> ResidentBytes => ProcessIds.Select(id =>
    {
        using var process = Process.GetProcessById(id);
        return process.WorkingSet64;
    });

    public async Task<double> CpuSeconds() =>
        (await Task.WhenAll(Nodes.Select(node => node.Cost()))).Sum(cost => cost.CpuSeconds);

    public string DataFolder(int node) => Path.Combine(_folder, $"node-{node + 1}");

    public static async Task<RaftCluster> Start(IContender contender, string folder, int nodes, string settings,
        DelayRelay? relay = null)
    {
        var port = FreePorts.InARow(nodes);
        var endpoints = string.Join(',', Enumerable.Range(1, nodes)
            .Select(id => string.Create(CultureInfo.InvariantCulture, $"{id}=127.0.0.1:{port + id - 1}")));
        var ofNodes = Enumerable.Range(port, nodes).Select(known => relay is null ? settings
            : $"{settings}\nakka.remote.dot-netty.tcp {{ public-port = {known}, port = {relay.Add(known)} }}");
        var client = (RaftStoreClient)await contender.Connect(endpoints);
        return await StartAll(
            new RaftCluster(folder, [.. ofNodes], endpoints, client, (contender as RaftContender)?.Build));
    }

    /// <summary>Restarts a node with further settings.</summary>
    public Task Deploy(int node, string settings)
    {
        _settings[node] += $"\n{settings}";
        return Restart(node);
    }

    public override async Task<int> Leader() =>
        int.Parse((await Client.FindLeader(TimeSpan.FromSeconds(30))).Node.Value, CultureInfo.InvariantCulture) - 1;

    protected override async Task<WorkerProcess> StartNode(int node)
    {
        ThisProgram.OtherBuild.Value = _build;
        return await WorkerProcess.Start(Path.Combine(_folder, $"node-{node + 1}.log"),
            ["node", $"{node + 1}", Endpoints, DataFolder(node), _settings[node]]);
    }
}

internal class RaftStoreClient(RaftClient client, ActorSystem? system = null) : IStoreClient
{
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public RaftClient Raft => client;

    /// <summary>A failed command counts as done, once its exception is caught as an application would.</summary>
    public bool ExpectsFailures { get; init; }

    public ReadConsistency Reads { get; init; } = ReadConsistency.Linearizable;

    public virtual Task Write(int key, ReadOnlyMemory<byte> value) =>
        ExpectsFailures ? WriteOrFail(key, value) : client.Propose(new PutValue(key, value), Patience);

    public virtual Task Read(int key) => client.Query<StoredBytes>(new GetValue(key), Reads, Patience);

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        if (system is not null) await system.Terminate();
    }

    async Task WriteOrFail(int key, ReadOnlyMemory<byte> value)
    {
        try
        {
            await client.Propose(new PutValue(key, value), Patience);
        }
        catch (CommandFailedException) when (key % 10 == 0)
        {
            // The machine is made to throw for these.
        }
    }
}

/// <summary>Spreads the keys over clients, of many groups or of one. They end with their ActorSystem.</summary>
internal sealed class ManyClients(RaftClient[] clients, ActorSystem system) : RaftStoreClient(clients[0], system)
{
    public override Task Write(int key, ReadOnlyMemory<byte> value) =>
        clients[key % clients.Length].Propose(new PutValue(key, value), Patience);

    public override Task Read(int key) =>
        clients[key % clients.Length].Query<StoredBytes>(new GetValue(key), Reads, Patience);
}
