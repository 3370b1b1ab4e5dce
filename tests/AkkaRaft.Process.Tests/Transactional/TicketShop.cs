using System.Net;
using AkkaRaft.Process.Tests.Mistakes;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>Processes of samples/Tickets, each of any release, with one log archive.</summary>
internal sealed class TicketShop(string folder, string cluster, int size) : IAsyncDisposable
{
    public static readonly string ThisBuild =
        RepositoryRoot.PathOf("samples", "Tickets", "bin", ReadmeUser.Configuration, "net11.0", "tickets.dll");

    readonly Dictionary<int, ChildProcess> _running = [];
    readonly HttpClient _http = new();
    readonly int _port = FreePorts.InARow(2 * size);
    readonly ActorSystem _system = ActorSystem.Create("client",
        ConfigurationFactory.ParseString("akka.loglevel = OFF").WithFallback(MistakenNode.Remoting(0)));
    int _requests;

    public IEnumerable<int> Nodes => Enumerable.Range(1, size);

    public string Peers => string.Join(',', Nodes.Select(MemberOf));

    public string Archive { get; } = Directory.CreateDirectory(Path.Combine(folder, $"{cluster}-archive")).FullName;

    public RaftClient Client => field ??= RaftClient.Create(_system, RaftClientSettings.Default
        .WithSystemName("tickets").WithClusterId(ClusterId.Parse(cluster))
        .WithContactPoints(Nodes.Select(MemberOf).Select(RaftMember.Parse)));

    public Task<RaftStatus> StatusOf(int node) =>
        Patiently.Do("a status", () => Client.GetStatus(NodeId.Parse($"{node}")));

    public string DataOf(int node) => Path.Combine(folder, $"{cluster}-{node}");

    /// <summary>Starts the node with this program, after a clean stop if it is running.</summary>
    public async Task Deploy(int node, string program, params string[] arguments)
    {
        if (_running.TryGetValue(node, out var old))
        {
            old.Terminate();
            (await old.Exited.WaitAsync(ClusterTest.Patience)).ShouldBe(0);
            await old.DisposeAsync();
        }

        _running[node] = Launch(node, program, arguments);
        await _running[node].Output.WaitFor("its start", line => line.Contains("Now listening"), ClusterTest.Patience);
    }

    public async Task Fold(string file)
    {
        await using var fold = Launch(1, ThisBuild, ["akkaraft", "fold", file, "--latest"]);
        (await fold.Exited.WaitAsync(ClusterTest.Patience)).ShouldBe(0, string.Join('\n', fold.Errors.Lines));
    }

    /// <summary>Tries one node, or all in turn, until there is a definite answer.</summary>
    public async Task<(HttpStatusCode Status, string Body)> Send(HttpMethod method, string path, string? key = null,
        int? node = null) => await Eventually.Holds($"an answer to {path}", async () =>
        {
            using var request = new HttpRequestMessage(method, UrlOf(node ?? ((_requests++ % size) + 1)) + path);
            if (key is not null) request.Headers.Add("Idempotency-Key", key);
            try
            {
                using var response = await _http.SendAsync(request);
                return (Status: response.StatusCode, Body: await response.Content.ReadAsStringAsync());
            }
            catch (HttpRequestException down)
            {
                return (Status: HttpStatusCode.ServiceUnavailable, Body: down.Message);
            }
        }, answer => Patiently.IsFinal(answer.Status, $"{path}: {answer.Body}"));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values) await process.DisposeAsync();
        _http.Dispose();
        await _system.Terminate();
    }

    ChildProcess Launch(int node, string program, string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [program, .. arguments])
        {
            WorkingDirectory = folder,
            Environment =
            {
                ["ASPNETCORE_URLS"] = UrlOf(node), ["Payments"] = UrlOf(node), ["Raft__ClusterId"] = cluster,
                ["Raft__NodeId"] = $"{node}", ["Raft__DataDir"] = DataOf(node), ["Raft__SnapshotEntries"] = "100",
                ["Raft__Backup__Folder"] = Archive, ["Raft__Backup__Archive"] = "true",
                ["Raft__SystemName"] = "tickets",
            },
        };
        foreach (var member in Nodes) start.Environment[$"Raft__Members__{member - 1}"] = MemberOf(member);
        var log = new OutputLog($"{DataOf(node)}.log");
        return ChildProcess.Start(start, log, onOutput: log.Add);
    }

    string MemberOf(int node) => $"{node}=127.0.0.1:{_port + node - 1}";

    string UrlOf(int node) => $"http://127.0.0.1:{_port + size + node - 1}/";
}
