using System.Globalization;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

internal enum TransactionsPart
{
    Writes,
    Delay,
    Recovery,
}

/// <summary>
/// The handlers of the <see cref="Ledger"/> on a transactional and on a deterministic machine, in alternating turns.
/// </summary>
/// <remarks>
/// The idle cluster is not paused. A pause ends in an election, and the new leader would be measured with cold code.
/// </remarks>
internal sealed class TransactionsBar(BarRun run)
{
    public const int Commands = 200_000;

    const string Peer = nameof(TableStateMachine);

    static readonly string[] s_machines = [TransactionalLedger.Name, DeterministicLedger.Name];
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    /// <param name="run">The rounds, and the time of each load.</param>
    /// <param name="parts">Empty for all.</param>
    /// <param name="commands">The length of the log that is recovered.</param>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, TransactionsPart[] parts, int commands)
    {
        var (bar, results) = (new TransactionsBar(run), new List<BarResult>());
        foreach (var part in parts.Length == 0 ? Enum.GetValues<TransactionsPart>() : parts.Distinct())
        {
            results.AddRange(await (part switch
            {
                TransactionsPart.Writes => bar.Writes(),
                TransactionsPart.Delay => bar.Delay(),
                _ => bar.Recovery(commands),
            }));
        }

        return results;
    }

    async Task<BarResult[]> Writes()
    {
        var loads = await Loads("writes", relay: null, 1000, 100, 8, 1);
        return
        [
            Rate("writes/s, 1000 in flight", 0.8, loads[1000]),
            Rate("writes/s, 100 in flight", 0.8, loads[100]),
            Rate("writes/s, 8 in flight", null, loads[8]),
            Cost("p50 microseconds of one write", 1.15, loads[1], load => load.P50),
            Cost("a follower's CPU microseconds per write, 1000 in flight", 1, loads[1000], load => load.FollowerCpu),
            Cost("a follower's CPU microseconds per write, 100 in flight", 1, loads[100], load => load.FollowerCpu),
            Cost("the leader's CPU microseconds per write, 1000 in flight", null, loads[1000], load => load.LeaderCpu),
        ];
    }

    async Task<BarResult[]> Delay()
    {
        using var relay = new DelayRelay(oneWay: TimeSpan.FromMilliseconds(1));
        var loads = await Loads("delay", relay, 1000, 100);
        return [.. loads.Select(load =>
            Rate($"2 ms of round-trip delay: writes/s, {load.Key} in flight", 0.7, load.Value))];
    }

    async Task<BarResult[]> Recovery(int commands)
    {
        foreach (var machine in s_machines)
        {
            var log = await BarProgram.Answer<WrittenLog>(run.Folder, s_patience, LongLog.Kind, DataOf(machine),
                commands.ToString(CultureInfo.InvariantCulture), "1000", machine);
            run.Say($"{machine}: {commands} commands, {log.FileBytes / 1e6:0} MB, written in {log.Seconds:0.0} s");
        }

        var rounds = new List<(double, double)>();
        for (var round = 1; round <= run.Rounds; round++)
        {
            rounds.Add(await InTurns(round, async side =>
            {
                var node = await RecoveryBar.Start(run, DataOf(s_machines[side]), s_machines[side]);
                var milliseconds = 1000 * (node.ServesSeconds - node.SystemSeconds);
                run.Say($"round {round}, {s_machines[side]}: recovered in {milliseconds:0} ms");
                return milliseconds;
            }));
        }

        var work = BarRun.Text($"ms from a node's start to its first read, with {commands:#,0} commands in its log");
        return [BarResult.Beside(Peer, work, 1, rounds, isLatency: true)];

        string DataOf(string machine) => Path.Combine(run.Folder, $"recovery-{machine}");
    }

    /// <returns>For each number of writes in flight, the figures of both machines in each round.</returns>
    async Task<Dictionary<int, List<(Figures, Figures)>>> Loads(string part, DelayRelay? relay, params int[] inFlight)
    {
        await using var transactional = await Start(s_machines[0]);
        await using var deterministic = await Start(s_machines[1]);
        RunningContender[] clusters = [transactional, deterministic];
        var figures = inFlight.ToDictionary(count => count, _ => new List<(Figures, Figures)>());
        for (var round = 1; round <= run.Rounds; round++)
        {
            foreach (var count in inFlight)
            {
                figures[count].Add(await InTurns(round, async side =>
                {
                    var seen = await Load(clusters[side], count);
                    run.Say($"{part}, round {round}, {count} in flight, {s_machines[side]}: {seen}");
                    return seen;
                }));
            }
        }

        return figures;

        async Task<RunningContender> Start(string machine)
        {
            var cluster = await RunningContender.Start(
                new RaftContender(settings: $"bench.machine = {machine}") { Relay = relay },
                Path.Combine(run.Folder, $"{part}-{machine}"));
            try
            {
                await cluster.Client.Run(new LoadRequest(LoadKind.Write, 1000, 0, 8 * run.Measured, TimeSpan.Zero));
                return cluster;
            }
            catch
            {
                await cluster.DisposeAsync();
                throw;
            }
        }
    }

    async Task<Figures> Load(RunningContender running, int inFlight)
    {
        var cluster = (RaftCluster)running.Cluster;
        var load = new LoadRequest(LoadKind.Write, inFlight, 0, TimeSpan.Zero, run.Measured);
        // The warm-up is a load of its own, so that the CPU time is that of the counted writes.
        await running.Client.Run(load with { Measured = run.Measured / 6 });
        var (leader, before) = (await cluster.Leader(), await Costs());
        var report = await running.Client.Run(load);
        // The last write of each loop ends after the measured time.
        double[] cpu = [.. (await Costs()).Zip(before,
            (now, then) => 1e6 * now.Since(then).CpuSeconds / (report.Done + inFlight))];
        if (report.Failed > 0 || report.Done == 0)
            throw new InvalidOperationException($"The load failed: {report.FirstFailure ?? "no answer in time"}");
        if (await cluster.Leader() != leader) run.Say($"the leader has changed during the following measurement");
        return new Figures(report.PerSecond, 1000 * Histograms.Decode(report.Histogram).Percentile(50), cpu[leader],
            cpu.Where((_, node) => node != leader).Average());

        Task<ProcessCost[]> Costs() => Task.WhenAll(cluster.Nodes.Select(node => node.Cost()));
    }

    /// <summary>Measures both machines. They take turns in going first.</summary>
    static async Task<(T Transactional, T Deterministic)> InTurns<T>(int round, Func<int, Task<T>> measure)
    {
        var (first, second) = (await measure(round % 2), await measure(1 - (round % 2)));
        return round % 2 == 0 ? (first, second) : (second, first);
    }

    static BarResult Rate(string work, double? goal, List<(Figures Ours, Figures Peer)> rounds) =>
        BarResult.Beside(Peer, work, goal, [.. rounds.Select(one => (one.Ours.PerSecond, one.Peer.PerSecond))]);

    static BarResult Cost(string work, double? goal, List<(Figures Ours, Figures Peer)> rounds,
        Func<Figures, double> of) =>
        BarResult.Beside(Peer, work, goal, [.. rounds.Select(one => (of(one.Ours), of(one.Peer)))], isLatency: true);

    /// <summary>All times are microseconds; the CPU time is per write.</summary>
    sealed record Figures(double PerSecond, double P50, double LeaderCpu, double FollowerCpu)
    {
        public override string ToString() => BarRun.Text($"{PerSecond:0} writes/s, p50 {P50:0} us; ")
            + BarRun.Text($"CPU per write {LeaderCpu:0.0} us on the leader, {FollowerCpu:0.0} us on a follower");
    }
}
