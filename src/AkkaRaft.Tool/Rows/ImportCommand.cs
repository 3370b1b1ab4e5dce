using System.CommandLine;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary><c>row import</c>: has the leader check all lines, and then stores them in batches.</summary>
internal sealed class ImportCommand(OperatorProgram app)
{
    const int LinesPerBatch = 1000;

    /// <summary>So many batches keep the leader busy, and leave room for the application's commands.</summary>
    const int Window = 8;

    readonly ClientOptionSet _client = new(app, TimeSpan.FromSeconds(20));
    readonly RowInput _input = new();

    readonly Option<string?> _existing = new Option<string?>("--existing")
    {
        Description = "What to do with a row that exists with another value. [default: refuse the input]",
    }.AcceptOnlyFromAmong("keep", "replace");

    public Command Create()
    {
        var command = new Command("import",
            "Adds rows to a table, in batches. Checks the whole input first, and names the line of a bad row. Rows "
            + "that are there already are skipped, so run it again after an interruption. Exit code 4 if only some "
            + "rows may be imported.");
        _input.AddTo(command);
        command.Add(_existing);
        _client.AddTo(command);
        command.SetAction((result, _) => Run(result));
        return command;
    }

    /// <exception cref="ArgumentException">A line is wrong.</exception>
    static async Task Check(RaftInspector group, List<Proto.RowLines> batches, TimeSpan timeout, SqlProgress progress)
    {
        Dictionary<ulong, long> owners = [];
        Queue<Task<Proto.InspectedPage>> asked = [];
        var (line, sent) = (0L, 0);
        progress.Show(() => $"checking line {line}");
        // The answers are taken in order, so that the first bad line is named.
        foreach (var batch in batches)
        {
            while (sent < batches.Count && asked.Count < Window) asked.Enqueue(group.Check(batches[sent++], timeout));
            line = batch.FirstLine;
            var claims = (await RowInput.Checked(asked.Dequeue())).Claims;
            foreach (var (hash, number) in claims.Hashes.Zip(claims.Lines))
            {
                if (owners.TryAdd(hash, number)) continue;
                throw new ArgumentException($"Line {number}: It has the key of line {owners[hash]}, or the same value "
                    + "for a unique index. Nothing was changed.");
            }
        }
    }

    static async Task<int> Store(RaftInspector group, List<Proto.RowLines> batches, TimeSpan timeout,
        SqlProgress progress)
    {
        var (all, done) = (new Proto.ImportCounts(), 0);
        progress.Show(() => $"imported {100L * done / batches.Count} %");
        try
        {
            var window = new ParallelOptions { MaxDegreeOfParallelism = Window };
            await Parallel.ForEachAsync(batches, window, async (batch, _) =>
            {
                var answer = await group.Run(new Proto.OperatorCommand { Lines = batch }, timeout);
                var counts = Proto.ImportCounts.Parser.ParseFrom(answer.Value!.Bytes.Span);
                lock (all)
                {
                    done++;
                    all.Added += counts.Added;
                    all.Unchanged += counts.Unchanged;
                    all.Kept += counts.Kept;
                    all.Replaced += counts.Replaced;
                }
            });
        }
        catch (RaftException failed)
        {
            // The client's own text would advise an idempotency key.
            var why = failed is OutcomeUnknownException ? "No leader has confirmed a batch." : failed.Message;
            return ExitCodes.Report(ExitCodes.Unknown, $"{why} The import is incomplete, with at least {all.Added} "
                + "rows added. Fix the cause, and run the same command again: it skips the rows that are there.");
        }

        progress.Show(null);
        return StandardOutput.WriteLine($"{all.Added} added, {all.Unchanged} there already"
            + (all.Kept > 0 ? $", {all.Kept} kept with another value" : "")
            + (all.Replaced > 0 ? $", {all.Replaced} replaced" : ""), ExitCodes.Done);
    }

    Task<int> Run(ParseResult result)
    {
        var use = result.GetValue(_existing) switch
        {
            "keep" => Proto.LinesUse.Keep,
            "replace" => Proto.LinesUse.Replace,
            _ => Proto.LinesUse.Add,
        };
        // While the connection is made.
        var reading = Task.Run(() => _input.Read(result, use, LinesPerBatch));
        return ReplicaCommands.Run(app, _client.Read(result), async (client, timeout) =>
        {
            using var progress = new SqlProgress(StderrLogger.Say, TimeProvider.System);
            progress.Show(() => "reading the input");
            var batches = await reading;
            await client.Inspector.RequireLines();
            await Check(client.Inspector, batches, timeout, progress);
            return await Store(client.Inspector, batches, timeout, progress);
        });
    }
}
