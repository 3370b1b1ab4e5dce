using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Banking;

/// <summary>Three processes of samples/Ledger, whose tellers keep depositing into sharded accounts.</summary>
internal sealed class Bank(string folder) : IAsyncDisposable
{
    public static readonly int[] Nodes = [1, 2, 3];

    const int Accounts = 6;

    // A busy machine pauses processes for seconds.
    const string Hocon = """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 6s
        akka.cluster.split-brain-resolver.down-all-when-unstable = 1m
        akka.log-config-on-start = on
        """;

    static readonly TimeSpan Patience = 3 * ClusterTest.Patience;

    readonly int _firstPort = FreePorts.InARow(2 * Nodes.Length);   // for Akka.Remote, and then for HTTP
    readonly Dictionary<int, BankMember> _running = [];
    readonly List<BankMember> _all = [];

    public static string CurrentProgram =>
        RepositoryRoot.PathOf("samples", "Ledger", "bin", ReadmeUser.Configuration, "net11.0", "ledger.dll");

    /// <summary>A restore needs a new one. Each has its own data folders.</summary>
    public string ClusterId { get; set; } = "bank";

    public string Peers => string.Join(',', Nodes.Select(node => $"{node}={AddressOf(node)}"));

    /// <summary>What all processes have printed and logged, also those that have ended.</summary>
    public IEnumerable<string> Lines =>
        _all.SelectMany(member => member.Process.Output.Lines.Concat(member.Process.Errors.Lines));

    /// <summary>The balance after each acknowledged deposit. A lost one makes a balance appear twice.</summary>
    public IEnumerable<string> Confirmed =>
        Lines.Where(line => line.StartsWith("confirmed ", StringComparison.Ordinal));

    public Uri PageOf(int node) => new($"http://127.0.0.1:{_firstPort + Nodes.Length + node - 1}");

    /// <summary>Only release 0.6 reads <c>Seeds</c>. Later ones take the seed nodes from the members.</summary>
    public void Start(int node, string program, params string[] more)
    {
        var member = new BankMember(new ProcessStartInfo("dotnet",
        [
            program, "node", $"--Raft:ClusterId={ClusterId}", $"--Raft:NodeId={node}",
            $"--Raft:DataDir={DataOf(node)}", $"--Urls={PageOf(node)}",
            .. Nodes.Select(one => $"--Raft:Members:{one}={one}={AddressOf(one)}"),
            $"--Seeds:0=akka.tcp://bank@{AddressOf(_running.Keys.FirstOrDefault(node))}", $"--Hocon={Hocon}", .. more,
        ]) { WorkingDirectory = folder });
        _running[node] = member;
        _all.Add(member);
    }

    /// <summary>The member leaves the cluster in order, as in a deployment.</summary>
    public async Task Stop(int node)
    {
        _running.Remove(node, out var member);
        member!.Process.Terminate();
        (await member.Process.Exited.WaitAsync(Patience)).ShouldBe(0);
    }

    public async Task Kill(int node)
    {
        _running.Remove(node, out var member);
        await member!.Process.DisposeAsync();
    }

    public Task Restore(int node, string backup) =>
        RunTool(["restore", backup, $"{node}", .. Peers.Split(','), "--cluster", ClusterId, "--data", DataOf(node)]);

    /// <summary>Runs <c>akkaraft</c> on a group, and returns its output.</summary>
    public Task<string> Tool(string group, params string[] command) => RunTool(
        [.. command, "--cluster", ClusterId, "--system", "bank", "--group", group, "--peers", Peers, "--timeout=1m"]);

    public async Task<int> LeaderOfOffice()
    {
        var leaders = await Eventually.Holds("the office has one leader", async () =>
            JsonNode.Parse(await Tool("office", "status", "--json"))!["nodes"]!.AsArray()
                .Select(node => $"{node!["leader"]}").Distinct().ToList(), found => found is [not ""]);
        return int.Parse(leaders[0], CultureInfo.InvariantCulture);
    }

    /// <summary>The highest balance that any process has confirmed, for each account.</summary>
    public Dictionary<string, long> HighestBalances() => _all.SelectMany(member => member.Balances)
        .GroupBy(last => last.Key, last => last.Value).ToDictionary(account => account.Key, account => account.Max());

    /// <summary>Waits until all running processes see the same members as up, and returns their incarnations.</summary>
    public async Task<string> Members()
    {
        List<string> views = [];
        await Until("the members are up", () =>
        {
            views = [.. _running.Values.Select(member => member.Members).Distinct()];
            return views is [var agreed] && agreed.Split(',').Length == _running.Count;
        });
        return views[0];
    }

    /// <summary>Waits until each running process has made new deposits into all accounts.</summary>
    public Task Progress()
    {
        var before = HighestBalances();
        return Until("deposits go on", () => _running.Values.All(member =>
            member.Balances.Count(last => last.Value > before.GetValueOrDefault(last.Key)) == Accounts));
    }

    public Task AllLog(string text) => Task.WhenAll(_running.Values.Select(member =>
        member.Process.Errors.WaitFor(text, line => line.Contains(text, StringComparison.Ordinal), Patience)));

    public async ValueTask DisposeAsync()
    {
        foreach (var (number, process) in _all.Select(member => member.Process).Index())
        {
            await process.DisposeAsync();
            await File.WriteAllLinesAsync(Path.Combine(folder, $"process-{number + 1}.log"), process.Errors.Lines);
        }
    }

    static async Task<string> RunTool(string[] arguments)
    {
        var run = await ToolProgram.Run(arguments);
        run.ExitCode.ShouldBe(0, string.Join('\n', [run.Output, .. run.Errors]));
        return run.Output;
    }

    async Task Until(string what, Func<bool> holds)
    {
        var ended = _running.Where(node => node.Value.Process.HasExited).Select(node => node.Key);
        await Eventually.Holds(what, () => holds() || ended.Any(), Patience);
        ended.ShouldBeEmpty($"Ended before {what}.");
    }

    string DataOf(int node) => Path.Combine(folder, ClusterId, $"{node}");

    string AddressOf(int node) => $"127.0.0.1:{_firstPort + node - 1}";
}
