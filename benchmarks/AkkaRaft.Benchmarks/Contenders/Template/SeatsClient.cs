using System.Diagnostics;
using System.Text.RegularExpressions;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Contenders.Template;

/// <summary>Spreads HTTP/1.1 requests over all nodes, as a load balancer would.</summary>
internal sealed partial class SeatsClient : IStoreClient
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false });
    readonly string[] _nodes;
    readonly Uri[] _seats;

    public SeatsClient(string endpoints)
    {
        _nodes = endpoints.Split(',');
        _seats = [.. Enumerable.Range(0, LoadRequest.Keys)
            .Select(key => new Uri($"{_nodes[key % _nodes.Length]}/seats/{key}?buyer=ann"))];
    }

    /// <summary>The service takes no value. A repeated reservation succeeds, and is replicated like a first.</summary>
    public Task Write(int key, ReadOnlyMemory<byte> value) => Send(HttpMethod.Put, key);

    public Task Read(int key) => Send(HttpMethod.Get, key);

    public Task Ready(int node) => FirstWith("ready", [_nodes[node]], page => page.StartsWith("Healthy"));

    public Task<int> Leader() => FirstWith("metrics", _nodes, Leads().IsMatch);

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    [GeneratedRegex("""^akkaraft_node_role\{.*akkaraft_role="leader".*\} 1\b""", RegexOptions.Multiline)]
    private static partial Regex Leads();

    async Task Send(HttpMethod method, int key)
    {
        using var request = new HttpRequestMessage(method, _seats[key]);
        using var response = await _http.SendAsync(request).ConfigureAwait(false);
        response.EnsureSuccessStatusCode();
    }

    async Task<int> FirstWith(string path, string[] nodes, Func<string, bool> isWanted)
    {
        for (var begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun) < Patience; await Task.Delay(100))
        {
            foreach (var (place, node) in nodes.Index())
            {
                try
                {
                    if (isWanted(await _http.GetStringAsync($"{node}/{path}"))) return place;
                }
                catch (HttpRequestException)
                {
                    // It is starting, or was killed.
                }
            }
        }

        throw new TimeoutException($"/{path} of {string.Join(", ", nodes)} was not as expected within a minute.");
    }
}
