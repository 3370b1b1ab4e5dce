using AkkaRaft.Process.Tests.Chaos;
using AkkaRaft.Process.Tests.Mistakes;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>Three processes of <see cref="PaymentsNode"/>, and a client.</summary>
internal sealed class PaymentsCluster : IAsyncDisposable
{
    public static readonly string[] Nodes = ["1", "2", "3"];

    readonly Dictionary<string, ChildProcess> _running = [];
    readonly List<ChildProcess> _started = [];
    readonly ActorSystem _system = ActorSystem.Create("client",
        ConfigurationFactory.ParseString("akka.loglevel = OFF").WithFallback(MistakenNode.Remoting(0)));
    readonly string _folder;
    readonly string _peers;

    public PaymentsCluster(string folder)
    {
        var port = FreePorts.InARow(3);
        (_folder, _peers) = (folder, string.Join(',', Nodes.Select((node, i) => $"{node}=127.0.0.1:{port + i}")));
        Client = RaftClient.Create(_system, RaftClientSettings.Default.WithSystemName(PaymentsNode.Verb)
            .WithClusterId(ClusterId.Parse(PaymentsNode.Verb))
            .WithContactPoints(_peers.Split(',').Select(RaftMember.Parse)));
    }

    public RaftClient Client { get; }

    /// <summary>The output of all processes so far.</summary>
    public IEnumerable<string> Log => _started.SelectMany(process => process.Output.Lines);

    public ChildProcess this[string node] => _running[node];

    public void Launch(string node, string build)
    {
        var log = new OutputLog(Path.Combine(_folder, $"node-{node}.log"));
        _started.Add(_running[node] = ChildProcess.Start(
            new("dotnet", [NodeWithClients.Program, PaymentsNode.Verb, node, _peers, _folder, build]), log,
            input: true, onOutput: log.Add));
    }

    public async Task Start(string build, params string[] nodes)
    {
        foreach (var node in nodes) Launch(node, build);
        foreach (var node in nodes)
            await this[node].Output.WaitFor("its start", line => line == "Ready.", ClusterTest.Patience);
    }

    public async Task Stop(string node)
    {
        await this[node].Input.WriteLineAsync();
        (await this[node].Exited.WaitAsync(ClusterTest.Patience)).ShouldBe(0);
    }

    public async Task Kill(params string[] nodes)
    {
        foreach (var node in nodes) this[node].Kill();
        foreach (var node in nodes) await this[node].Exited;
    }

    public async Task<string> RunTool(string verb)
    {
        var run = await TryTool(verb);
        run.ExitCode.ShouldBe(0, run.ToString());
        return run.Output;
    }

    /// <summary>A client with a session of its own. It ends with the cluster.</summary>
    public RaftClient NewClient() => RaftClient.Create(_system, Client.Settings);

    public Task<HashmapRun> TryTool(string verb) => ToolProgram.Run(
        [.. verb.Split(' '), "--cluster", PaymentsNode.Verb, "--peers", _peers, "--timeout", Hashmap.Timeout]);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started) await process.DisposeAsync();
        await _system.Terminate();
    }
}
