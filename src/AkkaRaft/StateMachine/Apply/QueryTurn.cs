namespace AkkaRaft.StateMachine;

/// <summary>Answers a batch of queries until its time is up, so that commands get their turn in between.</summary>
internal sealed class QueryTurn(QueryRunner runner, StartMachine start)
{
    /// <summary>As long as a leader's batch of commands.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(5);

    /// <summary>The answers leave together, so the first one waits this long for the last.</summary>
    static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(100);

    public QueriesAnswered Run(RunQueries batch)
    {
        var began = start.Time.GetElapsedTime(0);
        // Queries that have waited behind a slow handler get that time back.
        var waited = began - batch.WaitingSince ?? TimeSpan.Zero;
        var until = began + new TimeSpan(Math.Clamp(waited.Ticks, Shortest.Ticks, Longest.Ticks));
        var (answers, taken, now) = (new List<QueryAnswered>(batch.Queries.Count), 0, began);
        while (taken < batch.Queries.Count && now < until)
        {
            var query = batch.Queries[taken++];
            if (query.Claim?.TryBegin(now) == false) continue;
            start.Activity.Begin(MachineWork.Query, query.ReadId, query.Query.GetType());
            start.Observer?.QueryRuns();
            answers.Add(runner.Answer(query));
            now = start.Time.GetElapsedTime(0);
        }

        return new QueriesAnswered(answers) { Left = batch.Queries.Count - taken, Took = now - began };
    }
}
