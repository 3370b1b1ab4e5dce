using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Runs confirmed long queries, two at a time, and ends those whose callers have left. A query's view is frozen only
/// when it begins, so waiting queries hold no rows.
/// </summary>
internal sealed class LongQueryScheduler(NodeContext context, ActiveNode node, MachineStarted machine)
{
    const int Threads = 2;

    readonly Queue<RunQuery> _waiting = [];
    readonly List<(LongRun Run, int Generation)> _running = [];

    // These have had their reply. Each keeps its place until its handler returns, which bounds the threads.
    readonly List<(LongRun Run, TimeSpan At)> _canceled = [];

    /// <summary>Names a handler that has not returned long after its query has ended.</summary>
    public string? Problem => _canceled.Find(each => each.Run.HasThread) is ({ } run, var at)
        && context.Monotonic - at >= context.Settings.StallTimeout
        ? $"the handler of the long query {run.Query.Query.GetType()} has not returned, although its query has ended. "
            + $"It blocks one of the {Threads} threads for long queries. If it never returns, fix it and restart the "
            + "process."
        : null;

    /// <returns>False if it is an ordinary query.</returns>
    public bool TryAdd(RunQuery query)
    {
        if (machine.LongQueries.Count == 0 || !machine.LongQueries.Contains(query.Query.GetType())) return false;
        _waiting.Enqueue(query);
        return true;
    }

    public void Dispatch(TimeSpan now)
    {
        if (_waiting.Count == 0) return;
        _canceled.RemoveAll(each => !each.Run.HasThread);
        while (_running.Count + _canceled.Count < Threads && !node.State.IsMachineRestoring
            && _waiting.TryDequeue(out var next))
        {
            if (next.Claim?.TryBegin(now) == false) continue;
            _running.Add((new LongRun(next), context.Machine.Generation));
            context.Children.Machine.Tell(_running[^1].Run, context.Self);
        }
    }

    public void OnAnswered(long readId) => _running.RemoveAll(each => each.Run.Query.ReadId == readId);

    /// <summary>Cancels a run whose caller has left, or whose state has been replaced.</summary>
    /// <returns>Its failure; null if there is no such run.</returns>
    public QueryAnswered? CancelNext(TimeSpan now)
    {
        if (_waiting.Count > 0) _waiting.RemoveAll(query => query.Claim is { IsWithdrawn: true });
        foreach (var (run, generation) in _running)
        {
            var isLate = now > run.Query.Claim?.ExpiresAt || run.Query.Claim?.IsCanceled == true;
            var why = isLate
                ? "it did not end within its caller's timeout. Nothing was changed. Pass a longer timeout"
                : generation != context.Machine.Generation
                ? "the node has replaced its state by a snapshot. Nothing was changed. Ask again"
                : null;
            if (why is null) continue;
            run.Cancel();
            _canceled.Add((run, now));
            OnAnswered(run.Query.ReadId);
            return new QueryAnswered(run.Query.ReadId, node.State.Applied, null,
                $"The long query {run.Query.Query.GetType()} was stopped, because {why}.")
                { IsInterrupted = !isLate };
        }

        return null;
    }

    public void CancelAll() => _running.ForEach(each => each.Run.Cancel());
}
