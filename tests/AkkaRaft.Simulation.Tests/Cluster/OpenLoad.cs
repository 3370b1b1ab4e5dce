namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Callers of one real client that do not wait for each other, as the requests of a web server.</summary>
internal sealed class OpenLoad(SimulatedCluster cluster, Func<RaftClient, Task> call, int client = 1)
{
    static readonly TimeSpan Step = 20.Milliseconds();

    readonly List<EndedCall> _ended = [];
    int _begun;

    public IReadOnlyList<EndedCall> Ended => _ended;

    public int Answered => _ended.Count(each => each.Error is null);

    /// <summary>The calls that were neither answered nor refused as overload.</summary>
    public IEnumerable<Exception> OtherErrors =>
        _ended.Select(each => each.Error).OfType<Exception>().Where(error => error is not OverloadedException);

    /// <summary>Offers each load at its rate per second, and then waits until all calls have ended.</summary>
    public static void Offer(SimulatedCluster cluster, TimeSpan time, params (OpenLoad Load, double Rate)[] loads)
    {
        for (var at = Step; at <= time; at += Step)
        {
            foreach (var (load, rate) in loads) load.Begin((int)(rate * at.TotalSeconds) - load._begun);
            cluster.RunFor(Step);
        }

        foreach (var (load, _) in loads) load.Drain();
    }

    public void Begin(int calls) => cluster.World.ClientAt(client).Run(raft =>
    {
        for (var i = 0; i < calls; i++, _begun++) _ = Call(raft);
    });

    public void Drain() => cluster.RunUntil(new Condition("the calls have ended", _ => _ended.Count == _begun));

    async Task Call(RaftClient raft)
    {
        var began = cluster.Now;
        try
        {
            await call(raft);
            _ended.Add(new EndedCall(began, cluster.Now - began, null));
        }
        catch (Exception error) when (error is RaftException or OperationCanceledException)
        {
            _ended.Add(new EndedCall(began, cluster.Now - began, error));
        }
    }
}

internal readonly record struct EndedCall(TimeSpan Began, TimeSpan Took, Exception? Error);
