using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Shares the state machine's time between commands and each type of query.</summary>
/// <remarks>
/// The machine has one batch of queries at a time, all of one type, and ends it after a few milliseconds. The types
/// take turns, so a flood of reports does not starve lookups. A handler cannot be interrupted, though, and a command
/// needs the machine twice, with a round of replication in between. So after slow queries the commands get the machine
/// for as long as those queries took, or until all commands that had to wait are applied.
/// </remarks>
/// <param name="context">The node's environment.</param>
/// <param name="node">The node.</param>
/// <param name="unappended">Counts the proposals that are not in the log yet.</param>
internal sealed class QueryScheduler(NodeContext context, ActiveNode node, Func<int> unappended)
{
    const int MinBatch = 16;
    const int MaxBatch = 1024;

    /// <summary>A shorter turn for the commands would mostly be spent waiting for their replication.</summary>
    static readonly TimeSpan ShortestCommandTurn = TimeSpan.FromMilliseconds(50);

    readonly Dictionary<Type, Lane> _lanes = [];

    // The lanes that have queries. The machine has the first queries of the first lane, if it has any.
    readonly Queue<Lane> _turns = [];
    (MachineActivity? Machine, int Count) _sent;
    TimeSpan _owedToCommands;
    (TimeSpan Until, LogIndex UpTo) _commandTurn;

    /// <summary>The index up to which this node has work for its machine.</summary>
    LogIndex LastWanted =>
        node.State.Role == RaftRole.Leader ? node.State.Log.Last.Index + unappended() : node.State.CommitIndex;

    public void Add(RunQuery query, TimeSpan now)
    {
        if (!_lanes.TryGetValue(query.Query.GetType(), out var lane)) _lanes.Add(query.Query.GetType(), lane = new());
        if (lane.Queries.Count == 0) Enqueue(lane, now);
        lane.Queries.Add(query);
    }

    /// <summary>Sends the next batch, if it is the queries' turn.</summary>
    public void Dispatch(TimeSpan now)
    {
        // A machine that was replaced never answers, and its successor gets the batch again.
        if (_sent.Machine == context.Machine.Activity || node.State.IsMachineRestoring
            || !_turns.TryPeek(out var lane)) return;
        if (now < _commandTurn.Until && node.State.Applied < LogIndex.Min(_commandTurn.UpTo, LastWanted)) return;
        (_sent, _commandTurn) = ((context.Machine.Activity, Math.Min(lane.Queries.Count, lane.BatchSize)), default);
        context.Machine.Run(new RunQueries(lane.Queries[.._sent.Count]) { WaitingSince = lane.WaitingSince });
    }

    public void OnAnswered(QueriesAnswered batch, TimeSpan now)
    {
        if (_sent.Machine is null) return;
        var (lane, taken) = (_turns.Dequeue(), _sent.Count - batch.Left);
        _sent = default;
        lane.Queries.RemoveRange(0, taken);
        lane.BatchSize = batch.Left == 0 ? MaxBatch : Math.Clamp(4 * taken, MinBatch, MaxBatch);
        if (lane.Queries.Count > 0) Enqueue(lane, now);
        if (batch.Took > QueryTurn.Shortest) _owedToCommands += batch.Took - QueryTurn.Shortest;
        if (_owedToCommands < ShortestCommandTurn) return;
        (_commandTurn, _owedToCommands) = ((now + _owedToCommands, LastWanted), TimeSpan.Zero);
    }

    /// <summary>Frees the queries that were refused while they waited, also behind a handler that hangs.</summary>
    public void RemoveWithdrawn()
    {
        foreach (var lane in _turns)
        {
            // The batch in the machine keeps its places, and a lane that waits for its turn is never empty.
            var (queries, kept) = (lane.Queries, Math.Max(1, lane == _turns.Peek() ? _sent.Count : 0));
            for (var i = kept; i < queries.Count; i++)
            {
                if (queries[i].Claim is not { IsWithdrawn: true }) queries[kept++] = queries[i];
            }

            queries.RemoveRange(kept, queries.Count - kept);
        }
    }

    void Enqueue(Lane lane, TimeSpan now)
    {
        lane.WaitingSince = now;
        _turns.Enqueue(lane);
    }

    sealed class Lane
    {
        public List<RunQuery> Queries { get; } = [];

        public TimeSpan WaitingSince { get; set; }

        public int BatchSize { get; set; } = MaxBatch;
    }
}
