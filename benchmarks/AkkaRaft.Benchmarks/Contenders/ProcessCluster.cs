namespace AkkaRaft.Benchmarks.Contenders;

internal interface INodeProcess : IAsyncDisposable
{
    int Id { get; }

    void Kill();

    void Pause();

    void Resume();
}

internal abstract class ProcessCluster<TProcess>(int nodes, string endpoints, IStoreClient client)
    : IContenderCluster where TProcess : class, INodeProcess
{
    readonly TProcess?[] _nodes = new TProcess?[nodes];

    public string Endpoints => endpoints;

    public IReadOnlyList<int> ProcessIds => [.. Nodes.Select(node => node.Id)];

    public IReadOnlyList<TProcess> Nodes => _nodes!;

    public abstract Task<int> Leader();

    public void Kill(int node) => Nodes[node].Kill();

    public void Pause()
    {
        foreach (var node in Nodes) node.Pause();
    }

    public void Resume()
    {
        foreach (var node in Nodes) node.Resume();
    }

    public async Task Restart(int node)
    {
        // Its data and ports are free when the old process has ended.
        if (_nodes[node] is { } old) await old.DisposeAsync();
        _nodes[node] = await StartNode(node);
    }

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        // Null if an earlier node's start failed.
        foreach (var node in _nodes) await (node?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>Waits until the node takes part. Leaves no process behind if it fails.</summary>
    protected abstract Task<TProcess> StartNode(int node);

    protected static async Task<TCluster> StartAll<TCluster>(TCluster cluster) where TCluster : ProcessCluster<TProcess>
    {
        try
        {
            await Task.WhenAll(Enumerable.Range(0, cluster.Nodes.Count).Select(cluster.Restart));
            await cluster.FirstWrite();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    Task FirstWrite() => client.Write(0, new byte[16]);
}
