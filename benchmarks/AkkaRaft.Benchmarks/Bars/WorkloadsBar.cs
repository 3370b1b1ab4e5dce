using System.CommandLine;
using System.Diagnostics;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Benchmarks.Workloads;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Workloads after TPC-B and TPC-C, beside PostgreSQL or another build (docs/benchmarks/workloads.md).
/// </summary>
internal sealed class WorkloadsBar(BarRun run, ParseResult options)
{
    const int Million = 1_000_000;
    const int TransactionsBeforeRestart = 100_000;

    // With fewer, TPC-C's random mix would move the ratio of two logs by several percent.
    const int LoggedTransactions = 10_000;

    // Rare paths are compiled for minutes, so the JIT's share of a turn never quite reaches zero.
    const double WarmJitShare = 0.05;
    const int LeastWarmUpTurns = 3;

    static readonly TimeSpan WarmUpTurn = TimeSpan.FromSeconds(2);

    readonly FileInfo? _other = options.GetValue(WorkloadsOptions.Other);
    readonly List<BarResult> _results = [];

    public async Task<IReadOnlyList<BarResult>> Measure()
    {
        var warehouses = Math.Max(1, options.GetValue(WorkloadsOptions.Warehouses));
        foreach (var part in options.GetRequiredValue(WorkloadsOptions.Parts))
        {
            var accounts = new BankWorkload(options.GetValue(WorkloadsOptions.Accounts)
                ?? (part is WorkloadsPart.Disk or WorkloadsPart.Memory ? 10 * Million : Million)).Accounts;
            var size = WorkloadsPlan.Size(accounts);
            run.Say($"{part}");
            await (part switch
            {
                WorkloadsPart.TpcB => Transactions(WorkloadsPlan.TpcB(accounts)),
                WorkloadsPart.TpcC => Transactions(WorkloadsPlan.TpcC(warehouses)),
                WorkloadsPart.Tracked => Transactions(WorkloadsPlan.Tracked(accounts)),
                WorkloadsPart.Delay => Transactions(WorkloadsPlan.Delay()),
                WorkloadsPart.Disk => Transactions(WorkloadsPlan.Disk(accounts)),
                WorkloadsPart.Memory => Memory($"resident MiB of a node after loading {size}", accounts),
                WorkloadsPart.Restart => Timed($"seconds from a restart to the first answer, {size}", accounts,
                    store => store.Run(1000, TransactionsBeforeRestart), store => store.Restart(new BalanceOf(1))),
                _ => Timed($"seconds for a state check, {size}", accounts,
                    store => store.CompareReplicas(), store => store.CompareReplicas()),
            });
        }

        return _results;
    }

    async Task Transactions(WorkloadsPlan plan)
    {
        await using var ours = NewStore(plan, null);
        await using var peer = _other is null ? NewPostgres(plan) : NewStore(plan, _other);
        WorkloadStore[] stores = peer is null ? [ours] : [ours, peer];
        var inFlight = options.GetValue(WorkloadsOptions.InFlight) is [_, ..] chosen ? chosen : plan.InFlight;
        var most = inFlight.Max();
        await Prepare(stores, store => WarmUp(store, most, plan.IsOnDisk));
        var report = new WorkloadsReport(_results, peer?.Title);
        await (plan.IsOnDisk ? OnDisk(plan, stores, inFlight, report) : InMemory(plan, stores, inFlight, report));

        report.AddCost($"{plan.Title}: log bytes of a transaction", [await Round(stores, 0,
            async store => await store.LogBytes(() => store.Run(most, LoggedTransactions)) / LoggedTransactions)]);
        await ours.Resume();
        if (await ours.CheckAfterKill(most) is [_, ..] faults)
            throw new InvalidOperationException($"The benchmark has failed: {string.Join("; ", faults)}.");
        _results.Add(
            new($"{plan.Title}: consistency after kill -9 of the leader", "all conditions hold", "all hold", true));
    }

    async Task InMemory(WorkloadsPlan plan, WorkloadStore[] stores, int[] inFlight, WorkloadsReport report)
    {
        await using var floor =
            plan.HasFloor ? await DictionaryFloor.Start((ITpcWorkload)plan.Workload(), run.Folder) : null;
        if (floor is not null) await floor.RunFloor(WarmUpTurn);
        await CatchUp(stores, store => store.Run(inFlight.Max(), () => Task.Delay(WarmUpTurn)));
        foreach (var callers in inFlight)
        {
            List<Turn[]> rounds = [];
            List<double> floors = [];
            while (rounds.Count < run.Rounds)
            {
                rounds.Add(
                    await Round(stores, rounds.Count, store => store.Run(callers, () => Task.Delay(run.Measured))));
                if (floor is not null) floors.Add(await floor.RunFloor(run.Measured / 4));
            }

            report.AddTurns(plan, callers, rounds, floors);
        }
    }

    // A turn of fixed length would have a flush or not by chance, so each lasts until the leader has ended one.
    async Task OnDisk(WorkloadsPlan plan, WorkloadStore[] stores, int[] inFlight, WorkloadsReport report)
    {
        var latest = TimeSpan.Zero;
        // Otherwise the first turn would begin with a buffer that is filled to a random level.
        await CatchUp(stores, store => UntilFlushed(store, inFlight.Max()), WarmCache);
        foreach (var callers in inFlight)
        {
            List<Turn[]> rounds = [];
            List<double[]> cached = [];
            while (rounds.Count < Math.Max(1, options.GetValue(WorkloadsOptions.Flushes)))
            {
                var shares = new double[stores.Length];
                rounds.Add(await Round(stores, rounds.Count, async store =>
                {
                    var turn = await UntilFlushed(store, callers);
                    shares[Array.IndexOf(stores, store)] = PageCache.CachedPercent(store.TableFiles);
                    return turn;
                }, WarmCache));
                cached.Add(shares);
            }

            report.AddTurns(plan, callers, rounds, floors: []);
            report.AddFigure($"{plan.Title}, {callers} in flight: % of the table files in the page cache", cached);
        }

        async Task<Turn> UntilFlushed(WorkloadStore store, int callers)
        {
            // PostgreSQL has no such flushes, so its turn is as long as our latest.
            var turn = await store.Run(callers, () => (store as RaftStore)?.NextFlush() ?? Task.Delay(latest));
            if (store is RaftStore) latest = TimeSpan.FromSeconds(turn.Seconds);
            return turn;
        }
    }

    // One cluster at a time, because six such nodes may not fit into the memory.
    async Task Memory(string work, int accounts)
    {
        FileInfo?[] builds = _other is null ? [null] : [null, _other];
        List<double[]> rounds = [];
        while (rounds.Count < run.Rounds)
        {
            var mebibytes = new double[builds.Length];
            foreach (var (i, build) in InOrder(builds, rounds.Count))
            {
                await using var store = NewStore(new BankWorkload(accounts), build);
                await Load(store);
                mebibytes[i] = store.ResidentMebibytes;
            }

            rounds.Add(mebibytes);
        }

        new WorkloadsReport(_results, _other is null ? null : RaftStore.OtherTitle).AddCost(work, rounds);
    }

    async Task Timed(string work, int accounts, Func<RaftStore, Task> prepare, Func<RaftStore, Task> measured)
    {
        await using var ours = NewStore(new BankWorkload(accounts), null);
        await using var peer = _other is null ? null : NewStore(new BankWorkload(accounts), _other);
        RaftStore[] stores = peer is null ? [ours] : [ours, peer];
        await Prepare(stores, prepare);
        List<double[]> rounds = [];
        while (rounds.Count < run.Rounds)
            rounds.Add(await Round(stores, rounds.Count, store => Seconds(() => measured(store))));
        new WorkloadsReport(_results, peer?.Title).AddCost(work, rounds);
    }

    async Task Prepare<TStore>(TStore[] stores, Func<TStore, Task> warmUp) where TStore : WorkloadStore
    {
        foreach (var store in stores)
        {
            await Load(store);
            await warmUp(store);
            store.Pause();
        }
    }

    async Task Load(WorkloadStore store)
    {
        var seconds = await Seconds(store.Load);
        run.Say($"{store.Title}: started and loaded in {seconds:0.0} s");
    }

    async Task WarmUp(WorkloadStore store, int callers, bool isOnDisk)
    {
        if (isOnDisk) WarmCache(store);
        var (turns, seconds, jit) = (0, 0.0, 1.0);
        while (seconds < options.GetValue(WorkloadsOptions.WarmUp) && (turns < LeastWarmUpTurns || jit > WarmJitShare))
        {
            var turn = await store.Run(callers, () => Task.Delay(WarmUpTurn));
            (turns, seconds, jit) = (turns + 1, seconds + turn.Seconds, turn.JitShare);
        }

        if (turns > 0) run.Say($"{store.Title}: after {seconds:0} s of warm-up, the JIT runs {jit:0.0%} of the time");
    }

    // After its first pause a store catches up on background work, and compiles the code that handles a pause.
    Task<Turn[]> CatchUp(WorkloadStore[] stores, Func<WorkloadStore, Task<Turn>> turn,
        Action<WorkloadStore>? before = null) => Round(stores, round: null, turn, before);

    static void WarmCache(WorkloadStore store) => PageCache.Warm(store.TableFiles);

    /// <summary>Gives each store a turn. <paramref name="before"/> runs while that store is still paused.</summary>
    async Task<T[]> Round<TStore, T>(TStore[] stores, int? round, Func<TStore, Task<T>> measure,
        Action<TStore>? before = null) where TStore : WorkloadStore
    {
        var figures = new T[stores.Length];
        foreach (var (i, store) in InOrder(stores, round ?? 0))
        {
            before?.Invoke(store);
            await store.Resume();
            figures[i] = await measure(store);
            store.Pause();
            run.Say($"{(round is null ? "warm-up" : $"round {round + 1}")}, {store.Title}: {figures[i]:0.00}");
        }

        return figures;
    }

    // The order alternates, so that a drift of the machine's speed favors neither side.
    static IEnumerable<(int Index, T Item)> InOrder<T>(T[] sides, int round) =>
        round % 2 == 0 ? sides.Index() : sides.Index().Reverse();

    WorkloadStore? NewPostgres(WorkloadsPlan plan)
    {
        if (plan.Workload() is not ITpcWorkload workload) return null;
        if (ReplicatedPostgres.Find() is { } binaries) return new PostgresStore(workload, NewFolder(), binaries);
        _results.Add(BarResult.Missing("PostgreSQL", plan.Title, "initdb was not found"));
        return null;
    }

    RaftStore NewStore(WorkloadsPlan plan, FileInfo? build) => NewStore(plan.Workload(), build,
        RaftHocon.NoRehearsal + (plan.IsOnDisk ? "akka.raft.table-store = disk" : ""), plan.RoundTrip);

    // A node takes its pauses for idle time, so its background check would fill far more than its usual 2 % of a run.
    RaftStore NewStore(IWorkload workload, FileInfo? build, string settings = "", TimeSpan? roundTrip = null) =>
        new(workload, NewFolder(),
            $"akka.raft.state-check = off\n{settings}\n{options.GetValue(WorkloadsOptions.Settings)}", build,
            roundTrip);

    string NewFolder() => Path.Combine(run.Folder, $"{Guid.NewGuid():n}");

    static async Task<double> Seconds(Func<Task> work)
    {
        var began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
