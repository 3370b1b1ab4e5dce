using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Watching;
using AkkaRaft.Hosting;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>How soon a watcher sees a write, what watchers cost the writers, and how fast a projection is.</summary>
internal sealed class WatchesBar(BarRun run, ScoreCluster cluster)
{
    const int Players = 10_000;
    const int InFlight = 100;
    const int Events = 100_000;
    const int LoneWrites = 30;

    /// <summary>These rounds are for the JIT.</summary>
    const int WarmUpRounds = 3;

    /// <summary>Longer than the pause that a watch makes after each run.</summary>
    static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(30);

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    readonly IReadOnlyList<IRaft<Scores>> _nodes = cluster.Nodes;

    IRaft<Scores> Leader => _nodes[0];

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        await using var cluster = new ScoreCluster();
        await cluster.Start(run.Folder);
        return await new WatchesBar(run, cluster).Measure();
    }

    async Task<IReadOnlyList<BarResult>> Measure()
    {
        List<BarResult> results =
        [
            await Cost("writes/s with 10,000 idle watchers of other rows", 0.9, 10_000, Players, one => new(-1 - one)),
            await Cost("writes/s of one row that 1,000 watchers watch", 0.7, 1_000, players: 1, _ => new(0)),
            await Cost("the same, with 1,000 different queries", goal: null, 1_000, players: 1, one => new(0, one)),
            await Latency("ms from a Propose to a watcher's answer, on the leader", _nodes[0]),
            await Latency("the same on a follower", _nodes[1]),
        ];
        var referee = cluster.System.ActorOf(Props.Create<Referee>());
        foreach (var some in Enumerable.Range(0, Events).Select(EventAt).Chunk(500)) await referee.Ask(some, Patience);

        await Leader.Watch(new ScoreOf(Players)).FirstAsync(score => score is not null);
        var rounds = await Rounds("events/s", CatchUp, ProposeEvents);
        results.Add(BarResult.Beside("Propose", "events/s of a projection that catches up", 0.5, rounds));
        return results;
    }

    // Only the last event names the last player.
    static AddPoints EventAt(int number) => new(number == Events - 1 ? Players : number % Players, 1);

    async Task<List<(double, double)>> Rounds(string unit, Func<Task<double>> ours, Func<Task<double>> other)
    {
        List<(double, double)> rounds = [];
        for (var round = 1 - WarmUpRounds; round <= run.Rounds; round++)
        {
            var (first, second) = (await ours(), await other());
            if (round < 1) continue;

            rounds.Add((first, second));
            run.Say($"round {round}: {first:0.##} {unit} versus {second:0.##}");
        }

        return rounds;
    }

    async Task<BarResult> Cost(string work, double? goal, int watchers, int players, Func<int, ScoreOf> queryOf)
    {
        return BarResult.Beside("none", work, goal, await Rounds("writes/s", Watched, () => Write(players)));

        async Task<double> Watched()
        {
            using var stop = new CancellationTokenSource();
            var watches = Enumerable.Range(0, watchers)
                .Select(one => _nodes[one % _nodes.Count].Watch(queryOf(one)).GetAsyncEnumerator(stop.Token)).ToList();
            await Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
            var reading = Task.WhenAll(watches.Select(ReadAll));
            await Task.Delay(10 * Gap);

            var rate = await Write(players);

            await stop.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(10 * Gap);
            return rate;
        }
    }

    static async Task ReadAll(IAsyncEnumerator<Score?> watch)
    {
        await using (watch)
        {
            while (await watch.MoveNextAsync()) GC.KeepAlive(watch.Current);
        }
    }

    async Task<double> Write(int players)
    {
        var (watch, sent) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            while (watch.Elapsed < run.Measured)
                await Leader.Propose(new AddPoints(Interlocked.Increment(ref sent) % players, 1));
        }));
        return sent / watch.Elapsed.TotalSeconds;
    }

    async Task<BarResult> Latency(string work, IRaft<Scores> node)
    {
        var (write, query) = (new AddPoints(1, 1), new ScoreOf(1));
        var rounds = await Rounds("ms", Watched, () => MedianTime(async () =>
        {
            await node.Propose(write);
            await node.Query(query);
        }));
        return BarResult.Beside("a Propose and a Query", work, 2, rounds, isLatency: true);

        async Task<double> Watched()
        {
            await using var answers = node.Watch(query).GetAsyncEnumerator();
            await answers.MoveNextAsync();
            return await MedianTime(() => Task.WhenAll(node.Propose(write), answers.MoveNextAsync().AsTask()));
        }
    }

    static async Task<double> MedianTime(Func<Task> work)
    {
        List<double> times = [];
        while (times.Count < LoneWrites)
        {
            await Task.Delay(Gap);
            var watch = Stopwatch.StartNew();
            await work();
            times.Add(watch.Elapsed.TotalMilliseconds);
        }

        return Spread.MedianOf(times);
    }

    async Task<double> CatchUp()
    {
        await using var last = Leader.Watch(new ScoreOf(Players)).GetAsyncEnumerator();
        await last.MoveNextAsync();
        var watch = Stopwatch.StartNew();
        await (await Leader.GetClient()).SetProjection(ScoreCluster.Projection, "persistence", offset: 0);
        await last.MoveNextAsync();
        return Events / watch.Elapsed.TotalSeconds;
    }

    async Task<double> ProposeEvents()
    {
        var (watch, sent) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, StateMachine.ProjectionRun.Window).Select(async _ =>
        {
            while (Interlocked.Increment(ref sent) is var next and <= Events) await Leader.Propose(EventAt(next - 1));
        }));
        return Events / watch.Elapsed.TotalSeconds;
    }
}
