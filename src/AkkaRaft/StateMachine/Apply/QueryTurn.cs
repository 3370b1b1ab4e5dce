namespace AkkaRaft.StateMachine;

/// <summary>Answers a batch of queries until its time is up, so that commands get their turn in between.</summary>
internal sealed class QueryTurn(QueryRunner runner, StartMachine start)
{
    /// <summary>As long as a leader's batch of commands.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(5);

    /// <summary>The answers leave together, so the first one waits this long for the last.</summary>
    static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(100);

    /// <summary>One pause of the process, or the compilation of a handler, is no reason for a warning.</summary>
    static readonly TimeSpan WarnAfter = TimeSpan.FromMilliseconds(500);

    // For each type, the total time of its runs that each took longer than a turn.
    readonly Dictionary<Type, TimeSpan> _slow = [];

    /// <summary>Whether the machine could have long queries.</summary>
    public bool AdvisesLongQuery { get; init; }

    public QueriesAnswered Run(RunQueries batch)
    {
        var began = start.Time.GetElapsedTime(0);
        // Queries that have waited behind a slow handler get that time back.
        var waited = began - batch.WaitingSince ?? TimeSpan.Zero;
        var until = began + new TimeSpan(Math.Clamp(waited.Ticks, Shortest.Ticks, Longest.Ticks));
        var (answers, taken, now) = (new List<QueryAnswered>(batch.Queries.Count), 0, began);
        string? warning = null;
        while (taken < batch.Queries.Count && now < until)
        {
            var query = batch.Queries[taken++];
            if (query.Claim?.TryBegin(now) == false) continue;
            start.Activity.Begin(MachineWork.Query, query.ReadId, query.Query.GetType());
            start.Observer?.QueryRuns();
            answers.Add(runner.Answer(query));
            var took = start.Time.GetElapsedTime(0) - now;
            now += took;
            if (took >= Longest && AdvisesLongQuery) warning = CountSlow(query.Query.GetType(), took);
        }

        return new QueriesAnswered(answers)
            { Left = batch.Queries.Count - taken, Took = now - began, Warning = warning };
    }

    string? CountSlow(Type query, TimeSpan took)
    {
        var before = _slow.GetValueOrDefault(query);
        _slow[query] = before + took;
        return before >= WarnAfter || before + took < WarnAfter || query == typeof(Inspection) ? null
            : $"the query {query} took {Phrase.Time(took)}, and all other requests of this node waited for it. Give it "
            + "an index, or register it with LongQuery, which runs it beside them (docs/long-queries.md).";
    }
}
