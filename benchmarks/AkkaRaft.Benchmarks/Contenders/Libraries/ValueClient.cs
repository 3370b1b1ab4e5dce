using System.Diagnostics;
using System.Net;

namespace AkkaRaft.Benchmarks.Contenders.Libraries;

internal sealed class ValueClient : IStoreClient
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);
    static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);

    readonly ValueNode[] _nodes;
    readonly Lock _gate = new();
    Task? _search;
    int _leader;

    public ValueClient(string endpoints) =>
        _nodes = [.. endpoints.Split(',').Select(address => new ValueNode(IPEndPoint.Parse(address)))];

    public Task Write(int key, ReadOnlyMemory<byte> value) => Insist(ValueRequest.Write, key, value);

    public Task Read(int key) => Insist(ValueRequest.Read, key, default);

    public async Task<int> Leader()
    {
        var begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < s_patience)
        {
            var leader = Array.IndexOf(await Task.WhenAll(_nodes.Select(node => node.Standing())), NodeStanding.Leads);
            if (leader >= 0) return leader;
            await Task.Delay(s_pause);
        }

        throw new TimeoutException($"No node has led for {s_patience.TotalSeconds:0} s.");
    }

    public ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) node.Dispose();
        return ValueTask.CompletedTask;
    }

    async Task Insist(ValueRequest request, int key, ReadOnlyMemory<byte> value)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!await _nodes[Volatile.Read(ref _leader)].Ask(request, key, value).ConfigureAwait(false))
        {
            if (Stopwatch.GetElapsedTime(begun) > s_patience)
                throw new TimeoutException($"No node has done a {request} for {s_patience.TotalSeconds:0} s.");
            await Search().ConfigureAwait(false);
        }
    }

    // All requests that failed together share one search for the leader.
    Task Search()
    {
        lock (_gate) return _search is { IsCompleted: false } ? _search : _search = Find();

        async Task Find()
        {
            await Task.Delay(s_pause);
            var leader = await Leader();
            Volatile.Write(ref _leader, leader);
        }
    }
}
