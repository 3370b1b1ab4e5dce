using System.Diagnostics;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Offers three nodes more than their handlers can do, with default limits and timeouts.</summary>
internal sealed class OverloadBar(BarRun run, RaftCluster cluster)
{
    /// <summary>The work in a burst, of the timeout of 5 s. The rest allows for a drift of the capacity.</summary>
    const double BurstSeconds = 4;

    const int WritesBesideQueries = 100;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var contender = new RaftContender(settings: $"{RaftHocon.NoRehearsal}bench.machine = {SlowMachine.Name}");
        await using var cluster = (RaftCluster)await contender.Start(run.Folder, nodes: 3);
        var (bar, client) = (new OverloadBar(run, cluster), cluster.Client);
        await Capacity(Quick, 1000, run.Measured);   // for the JIT
        return
        [
            .. await bar.Measure("commands of 0.1 ms", Quick, callers: 1000),
            .. await bar.Measure("commands of 5 ms", () => client.Propose(new SlowCommand(5000)), callers: 50),
            .. await bar.Measure("queries of 200 ms", () => client.Query(new SlowQuery(200_000)), callers: 2, Quick),
        ];

        Task Quick() => client.Propose(new SlowCommand(100));
    }

    async Task<List<BarResult>> Measure(string work, Func<Task> call, int callers, Func<Task>? write = null)
    {
        List<BarResult> results = [];
        foreach (var times in (int[])[2, 10])
        {
            var capacity = await Capacity(call, callers, run.Measured / 2);
            var (calls, writes) = (new CountedCalls(call), write is null ? null : new CountedCalls(write));
            var writing = writes?.Offer(WritesBesideQueries, 2 * run.Measured) ?? Task.CompletedTask;
            // The queues fill in the first half.
            await calls.Offer(times * capacity, run.Measured);
            var before = ResidentMegabytes();
            var share = await calls.Offer(times * capacity, run.Measured) / capacity;
            var after = ResidentMegabytes();
            await Task.WhenAll(writing, calls.Drain());
            var (name, unknown) = ($"{work}, {times} times the capacity", (double)calls.Others / calls.Begun);
            results.Add(new BarResult(name, "80 % of the capacity, under 1 % unknown, memory at most 1.25 x",
                BarRun.Text($"{100 * share:0} % of {capacity:0.#}/s, {100 * unknown:0.##} % unknown, ")
                + BarRun.Text($"{before:0} MB, then {after:0} MB"),
                share >= 0.8 && unknown < 0.01 && after <= 1.25 * before));
            run.Say($"{name}: {results[^1].Seen}");
            if (writes is not null) results.Add(await AllAcknowledged($"{name}: writes meanwhile", writes));
        }

        var burst = new CountedCalls(call);
        burst.Begin(Math.Min(cluster.Client.Settings.MaxPendingRequests,
            (long)(BurstSeconds * await Capacity(call, callers, run.Measured / 4))));
        return [.. results, await AllAcknowledged($"{work}, one burst", burst)];
    }

    static async Task<BarResult> AllAcknowledged(string work, CountedCalls calls)
    {
        await calls.Drain();
        return new BarResult(work, "all acknowledged", $"{calls.Acknowledged} of {calls.Begun}",
            calls.Acknowledged == calls.Begun);
    }

    /// <summary>The rate of callers that each wait for their answers.</summary>
    static async Task<double> Capacity(Func<Task> call, int callers, TimeSpan time)
    {
        var clock = Stopwatch.StartNew();
        var done = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            var calls = 0;
            for (; clock.Elapsed < time; calls++) await call();
            return calls;
        }));
        return done.Sum() / clock.Elapsed.TotalSeconds;
    }

    /// <summary>Of the nodes and the client together.</summary>
    double ResidentMegabytes() => cluster.ProcessIds.Append(Environment.ProcessId).Sum(id =>
    {
        using var process = Process.GetProcessById(id);
        return process.WorkingSet64 / 1e6;
    });
}
