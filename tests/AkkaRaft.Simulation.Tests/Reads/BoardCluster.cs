namespace AkkaRaft.Simulation.Tests.Reads;

/// <summary>A cluster of <see cref="Board"/> that node 1 leads, whose callers are in the nodes' processes.</summary>
internal sealed class BoardCluster : ClusterDriver
{
    public BoardCluster(Func<ClusterOptions, ClusterOptions>? options = null)
    {
        var standard = new ClusterOptions
        {
            StateMachine = () => new Board(),
            PayloadTypes = [typeof(Note), typeof(Framed), typeof(Cached), typeof(Checked)],
            Clients = 2,
        };
        Cluster = new SimulatedCluster(1, options?.Invoke(standard) ?? standard);
        Cluster.Start();
        Lead(1);
        Cluster.SendUntilDone(new Pin("old"));
        Settle();
    }

    public override SimulatedCluster Cluster { get; }

    public Task<RaftResult<object>> Begin(int node, object query, ReadFrom? from = null, TimeSpan? timeout = null,
        CancellationToken cancellation = default)
    {
        var (at, answer) = (Cluster.AllNodes[node - 1], (Task<RaftResult<object>>?)null);
        Cluster.World.Kernel.RunAs(at.Host!,
            () => answer = at.Group!.QueryDetailed<object>(query, new() { From = from }, timeout, cancellation));
        return answer!;
    }

    public (object Value, string Node) End(Task<RaftResult<object>> answer)
    {
        RunUntil(() => answer.IsCompleted);
        var (value, _, node) = answer.GetAwaiter().GetResult();
        return (value, node.Value);
    }

    public (object Value, string Node) Ask(int node, object? query = null) => End(Begin(node, query ?? new Look()));
}
