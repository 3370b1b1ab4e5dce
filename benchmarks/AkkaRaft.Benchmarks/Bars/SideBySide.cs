using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Clusters of three nodes take turns, while the others are paused. The first is compared with each peer. A peer that
/// is missing or fails is reported, and the others continue.
/// </summary>
internal sealed class SideBySide(BarRun run, params IContender[] contenders) : IAsyncDisposable
{
    readonly Dictionary<IContender, RunningContender> _running = [];
    readonly Dictionary<IContender, string> _missing = [];

    /// <summary>
    /// False for clusters that cost almost nothing while idle. A pause ends in an election, and the new leader's cold
    /// code hides differences of a few percent.
    /// </summary>
    public bool Pauses { get; init; } = true;

    public async Task<IReadOnlyList<BarResult>> Compare(params Row[] rows)
    {
        foreach (var contender in contenders.Where(one => !_running.ContainsKey(one)))
            await Try(contender, () => Start(contender));
        var figures = contenders.ToDictionary(contender => contender, _ => new List<double[]>());
        for (var round = 1; round <= run.Rounds && rows.Length > 0; round++)
        {
            for (var turn = 0; turn < contenders.Length; turn++)
            {
                var contender = contenders[(turn + round) % contenders.Length];
                await Try(contender, async () => figures[contender].Add(await Round(_running[contender], rows, round)));
            }
        }

        return [.. rows.SelectMany((row, place) => Results(row,
            figures.ToDictionary(one => one.Key, one => one.Value.ConvertAll(round => round[place]))))];
    }

    /// <summary>The cluster of a contender, after <see cref="Compare"/>.</summary>
    public RunningContender Running(IContender contender) => _running.GetValueOrDefault(contender)
        ?? throw new InvalidOperationException($"{contender.Title} is missing: {_missing[contender]}");

    public async ValueTask DisposeAsync()
    {
        foreach (var running in _running.Values) await running.DisposeAsync();
    }

    IEnumerable<BarResult> Results(Row row, Dictionary<IContender, List<double>> figures)
    {
        var ours = contenders[0];
        // A read by lease saves a round trip, so it is compared only with another one.
        var others = contenders.Skip(1)
            .Where(other => row.Kind != LoadKind.Read || other.ReadsByLease == ours.ReadsByLease).ToList();
        foreach (var other in others)
        {
            yield return _missing.TryGetValue(other, out var why)
                ? BarResult.Missing(other.Title, row.Name, why)
                : BarResult.Beside(other.Title, row.Name, row.Goal, [.. figures[ours].Zip(figures[other])],
                    isLatency: row.Percentile is not null);
        }

        var peers = others.FindAll(other => other is not RaftContender);
        if (row.GoalBesideBest is not { } goal || peers.Count == 0 || peers.Exists(_missing.ContainsKey)) yield break;
        yield return BarResult.Beside("the round's best peer", row.Name, goal,
            [.. figures[ours].Select((figure, round) => (figure, peers.Max(peer => figures[peer][round])))]);
    }

    async Task Try(IContender contender, Func<Task> work)
    {
        if (_missing.ContainsKey(contender)) return;
        try
        {
            await work();
        }
        catch (Exception problem) when (contender != contenders[0])
        {
            run.Say($"{contender.Title} is missing: {problem.Message}");
            _missing[contender] = problem.Message.Split('\n')[0].TrimEnd();
        }

        if (Pauses) _running.GetValueOrDefault(contender)?.Pause();
    }

    async Task Start(IContender contender)
    {
        if (await contender.WhyMissing() is { } why) throw new InvalidOperationException(why);
        run.Say($"starts and warms up {contender.Title}");
        _running[contender] = await RunningContender.Start(contender, Path.Combine(run.Folder, contender.Name));
        await _running[contender].WarmUp(run.Measured * 5);
    }

    async Task<double[]> Round(RunningContender running, Row[] rows, int round)
    {
        // Either way all keys get small values.
        await (Pauses ? running.Resume() : running.WarmUp(run.Measured / 4, inFlight: 100));
        var figures = new double[rows.Length];
        foreach (var (place, row) in rows.Index())
        {
            await running.UntilCompiled(new LoadRequest(row.Kind, row.InFlight, row.Rate, default, default)
                { Bytes = row.Bytes });
            var warmUp = round == 1 ? run.Measured * 2 : run.Measured / 4;
            var report = await running.Client.Run(
                new LoadRequest(row.Kind, row.InFlight, row.Rate, warmUp, run.Measured) { Bytes = row.Bytes });
            if (report.Failed > 0 || report.Done == 0)
            {
                throw new InvalidOperationException(
                    $"{running.Contender.Title} failed in {row.Name}: {report.FirstFailure ?? "no answer in time"}");
            }

            figures[place] = row.Percentile is { } percent
                ? Histograms.Decode(report.Histogram).Percentile(percent)
                : report.PerSecond;
            run.Say($"round {round}, {running.Contender.Title}, {row.Name}: {figures[place]:0.##}");
        }

        return figures;
    }

    /// <summary>Operations per second, or with <c>Percentile</c> their latency. <c>Goal</c> is a ratio.</summary>
    public sealed record Row(string Name, LoadKind Kind, int InFlight, double? Goal = null)
    {
        /// <summary>The goal of a rate, as a ratio to the best peer of each round.</summary>
        public double? GoalBesideBest { get; init; }

        public double Rate { get; init; }

        public double? Percentile { get; init; }

        public int Bytes { get; init; } = LoadRequest.ValueBytes;
    }
}
