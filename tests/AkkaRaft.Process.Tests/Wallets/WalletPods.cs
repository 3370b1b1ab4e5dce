using System.Collections.Concurrent;
using AkkaRaft.Process.Tests.Chaos;

namespace AkkaRaft.Process.Tests.Wallets;

/// <summary>Three processes behind a load balancer, and a deployment script that knows only <c>/ready</c>.</summary>
internal sealed class WalletPods(string folder) : IAsyncDisposable
{
    readonly int _port = FreePorts.InARow(6);
    readonly Dictionary<int, ChildProcess> _running = [];
    readonly ConcurrentDictionary<int, bool> _inRotation = [];
    readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    int _turn;

    string Peers => string.Join(',', Enumerable.Range(1, 3).Select(node => $"{node}=127.0.0.1:{_port + node - 1}"));

    public async Task Start()
    {
        for (var node = 1; node <= 3; node++) Launch(node, WalletBuild.First);
        for (var node = 1; node <= 3; node++) (await AwaitReady(node)).ShouldBeNull();
    }

    /// <returns>Why the node will not become ready; null when it is ready.</returns>
    public async Task<string?> Replace(int node, WalletBuild build)
    {
        _inRotation.TryRemove(node, out _);
        await _running[node].Input.WriteLineAsync();
        (await _running[node].Exited.WaitAsync(ClusterTest.Patience)).ShouldBe(0);
        await _running[node].DisposeAsync();
        Launch(node, build);
        return await AwaitReady(node);
    }

    /// <summary>Sends one request to the next ready node.</summary>
    public Task<(int Status, string Body)> Send(HttpMethod method, string path)
    {
        int[] ready = [.. _inRotation.Keys];
        return Send(ready[Interlocked.Increment(ref _turn) % ready.Length], method, path);
    }

    public Task<HashmapRun> RunTool(params string[] verb) =>
        ToolProgram.Run([.. verb, "--cluster", WalletNode.Verb, "--peers", Peers, "--timeout", Hashmap.Timeout]);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values) await process.DisposeAsync();
        _http.Dispose();
    }

    string UrlOf(int node) => $"http://127.0.0.1:{_port + 2 + node}";

    void Launch(int node, WalletBuild build)
    {
        var log = new OutputLog(Path.Combine(folder, $"node-{node}.log"));
        string[] arguments = [WalletNode.Verb, $"{node}", Peers, folder, UrlOf(node), $"{build}"];
        _running[node] = ChildProcess.Start(new("dotnet", [NodeWithClients.Program, .. arguments]), log, input: true,
            onOutput: log.Add);
    }

    // A real script would give up after a timeout.
    async Task<string?> AwaitReady(int node)
    {
        var (status, body) = await Eventually.Holds($"the verdict of node {node}",
            () => Send(node, HttpMethod.Get, "/ready"),
            answer => answer.Status == 200 || answer.Body.Contains("serves nothing", StringComparison.Ordinal));
        if (status != 200) return body;
        _inRotation[node] = true;
        return null;
    }

    async Task<(int Status, string Body)> Send(int node, HttpMethod method, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(method, UrlOf(node) + path);
            using var response = await _http.SendAsync(request);
            return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException failure)
        {
            return (0, failure.Message);
        }
    }
}
