using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.OrderService;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.DataCare;

/// <summary>Three processes of one build of the order service, and that build's tool.</summary>
internal sealed class OrderCluster : IAsyncDisposable
{
    public const int Nodes = 3;

    const string SystemName = OrderService.Program.SystemName;

    readonly string _name;
    readonly string _service;
    readonly RaftTableStore _store;
    readonly string[] _members;
    readonly ChildProcess?[] _nodes = new ChildProcess?[Nodes];
    readonly ActorSystem _system = RaftHocon.SystemOf("orders-client", RaftHocon.OurClient);

    /// <param name="service">The path of the service's assembly.</param>
    /// <param name="folder">It gets the nodes' data and logs.</param>
    /// <param name="store">Where the nodes keep their tables.</param>
    /// <param name="name">The cluster id.</param>
    public OrderCluster(string service, string folder, RaftTableStore store, string name = SystemName)
    {
        _name = name;
        _service = service;
        _store = store;
        Folder = Directory.CreateDirectory(folder).FullName;
        var port = FreePorts.InARow(Nodes);
        _members = [.. Enumerable.Range(0, Nodes).Select(node => $"{node + 1}=127.0.0.1:{port + node}")];
        Client = RaftClient.Create(_system, RaftClientSettings.Default.WithClusterId(ClusterId.Parse(name))
            .WithSystemName(SystemName).WithContactPoints(_members.Select(RaftMember.Parse)));
    }

    public string Folder { get; }

    public RaftClient Client { get; }

    /// <summary>What the nodes have from their next start on.</summary>
    public Changes Changes { get; set; }

    public static NodeId IdOf(int node) => NodeId.Parse($"{node + 1}");

    public async Task<int> Leader()
    {
        var leader = await Client.FindLeader(Patience);
        return Enumerable.Range(0, Nodes).Single(node => IdOf(node) == leader.Node);
    }

    public async Task<RaftStatus> Status() => await Client.GetStatus(IdOf(await Leader()), Patience);

    /// <summary>What the node's running process has logged.</summary>
    public IReadOnlyList<string> LogOf(int node) => _nodes[node]!.Errors.Lines;

    public Task StartAll() => Task.WhenAll(Enumerable.Range(0, Nodes).Select(Start));

    public Task StopAll() => Task.WhenAll(Enumerable.Range(0, Nodes).Select(Stop));

    /// <summary>One step of a rolling deployment.</summary>
    public async Task Restart(int node)
    {
        await Stop(node);
        await Start(node);
    }

    /// <summary>Another cluster of this build, without data, that has not started.</summary>
    public OrderCluster Successor() =>
        new(_service, Path.Combine(Folder, "restored"), _store, "restored") { Changes = Changes };

    /// <summary>Fills the folders of all nodes from a backup, as three machines would at the same time.</summary>
    public Task Restore(string backup) => Task.WhenAll(Enumerable.Range(1, Nodes).Select(node =>
        OfflineTool(["restore", backup, $"{node}", .. _members, "--cluster", _name, "--data", $"node-{node}"])));

    /// <summary>Runs the tool against this cluster.</summary>
    /// <inheritdoc cref="OfflineTool" path="/returns" />
    public Task<long> Tool(params IEnumerable<string> arguments) =>
        OfflineTool([.. arguments, "--cluster", _name, "--system", SystemName, "--peers", string.Join(',', _members)]);

    /// <returns>The number of lines that it has printed.</returns>
    public async Task<long> OfflineTool(params IEnumerable<string> arguments)
    {
        var tool = Path.Combine(Path.GetDirectoryName(_service)!, "AkkaRaft.Tool.dll");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [tool, .. arguments])
            { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = Folder })!;
        var errors = process.StandardError.ReadToEndAsync();
        var buffer = new byte[64 * 1024];
        var lines = 0L;
        while (await process.StandardOutput.BaseStream.ReadAsync(buffer) is > 0 and var length)
            lines += buffer.AsSpan(0, length).Count((byte)'\n');
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? lines
            : throw new InvalidOperationException($"akkaraft {string.Join(' ', arguments)} has failed: {await errors}");
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _system.Terminate();
        _system.Dispose();
        foreach (var node in _nodes.OfType<ChildProcess>()) await node.DisposeAsync();
    }

    async Task Start(int node)
    {
        var start = new ProcessStartInfo("dotnet",
        [
            _service, $"{nameof(Changes)}={Changes}", $"Raft:ClusterId={_name}", $"Raft:NodeId={IdOf(node)}",
            $"Raft:DataDir=node-{node + 1}", $"Raft:TableStore={_store}",
            .. _members.Select((member, at) => $"Raft:Members:{at}={member}"),
        ]) { WorkingDirectory = Folder };
        ThisProgram.Tune(start);
        var log = new OutputLog(Path.Combine(Folder, $"node-{node + 1}.log"));
        _nodes[node] = ChildProcess.Start(start, log, onOutput: log.Add);
        await log.WaitFor($"node {IdOf(node)} to be ready", line => line == OrderService.Program.Ready, Patience);
    }

    async Task Stop(int node)
    {
        _nodes[node]!.Terminate();
        await _nodes[node]!.Exited.WaitAsync(Patience);
    }
}
