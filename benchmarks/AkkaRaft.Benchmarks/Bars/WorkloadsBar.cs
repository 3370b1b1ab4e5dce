using System.CommandLine;
using System.Diagnostics;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Benchmarks.Workloads;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Workloads after TPC-B and TPC-C, beside PostgreSQL or another build (docs/workloads.md).</summary>
internal sealed class WorkloadsBar(BarRun run, ParseResult options)
{
    const int Million = 1_000_000;
    const int LoggedTransactions = 3000;
    const int TransactionsBeforeRestart = 100_000;

    static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    readonly FileInfo? _other = options.GetValue(WorkloadsOptions.Other);
    readonly int[] _inFlight = options.GetRequiredValue(WorkloadsOptions.InFlight);
    readonly List<BarResult> _results = [];

    public async Task<IReadOnlyList<BarResult>> Measure()
    {
        var warehouses = Math.Max(1, options.GetValue(WorkloadsOptions.Warehouses));
        foreach (var part in options.GetRequiredValue(WorkloadsOptions.Parts))
        {
            var accounts = new BankWorkload(options.GetValue(WorkloadsOptions.Accounts)
                ?? (part is WorkloadsPart.Disk or WorkloadsPart.Memory ? 10 * Million : Million)).Accounts;
            var size = BarRun.Text($"{accounts:n0} accounts");
            await (part switch
            {
                WorkloadsPart.TpcB => Transactions($"TPC-B, {size}", () => new BankWorkload(accounts)),
                WorkloadsPart.TpcC =>
                    Transactions($"TPC-C, {warehouses} warehouses", () => new WholesaleWorkload(warehouses)),
                WorkloadsPart.Disk => Transactions($"TPC-B on disk, {size}", () => new BankWorkload(accounts),
                    "akka.raft.table-store = disk"),
                WorkloadsPart.Memory => Memory($"resident MiB of a node after loading {size}", accounts),
                WorkloadsPart.Restart => Timed($"seconds from a restart to the first answer, {size}", accounts,
                    store => store.Run(1000, TransactionsBeforeRestart), store => store.Restart(new BalanceOf(1))),
                _ => Timed($"seconds for a state check, {size}", accounts,
                    store => store.CompareReplicas(), store => store.CompareReplicas()),
            });
        }

        return _results;
    }

    async Task Transactions(string title, Func<IWorkload> workload, string settings = "")
    {
        await using var ours = NewStore(workload(), null, settings);
        await using WorkloadStore? peer = _other is not null ? NewStore(workload(), _other, settings)
            : ReplicatedPostgres.Find() is { } binaries ? new PostgresStore(workload(), NewFolder(), binaries) : null;
        if (peer is null) _results.Add(BarResult.Missing("PostgreSQL", title, "initdb was not found"));
        WorkloadStore[] stores = peer is null ? [ours] : [ours, peer];
        var most = _inFlight.Max();
        await Prepare(stores, store => store.Run(most, () => Task.Delay(WarmUp)));
        // After its long pause, the first store catches up on background work.
        await Alternate(stores, 1, store => store.Run(most, () => Task.Delay(WarmUp)));
        foreach (var callers in _inFlight)
        {
            var rounds =
                await Alternate(stores, run.Rounds, store => store.Run(callers, () => Task.Delay(run.Measured)));
            var work = $"{title}, {callers} in flight";
            // Totals, because a median would hide the turns that have a flush or a snapshot.
            Turn[] totals = [.. stores.Select((_, i) => Turn.Total([.. rounds.Select(round => round[i])]))];
            Add($"{work}: transactions/s", peer, [totals], turn => turn.Rate);
            Add($"{work}: transactions per CPU second", peer, [totals], turn => turn.PerCpuSecond);
            Add($"{work}: the same by round", peer, rounds, turn => turn.PerCpuSecond);
            Add($"{work}: p99 ms", peer, rounds, turn => turn.P99Milliseconds);
        }

        Add($"{title}: log bytes of a transaction", peer,
            await Alternate(stores, 1, store => store.LogBytes(() => store.Run(most, LoggedTransactions))),
            bytes => bytes / LoggedTransactions);
        await ours.Resume();
        if (await ours.CheckAfterKill(most) is [_, ..] faults)
            throw new InvalidOperationException($"The benchmark has failed: {string.Join("; ", faults)}.");
        _results.Add(new($"{title}: consistency after kill -9 of the leader", "all conditions hold", "all hold", true));
    }

    // One cluster at a time, because six such nodes may not fit into the memory.
    async Task Memory(string work, int accounts)
    {
        List<double[]> rounds = [];
        while (rounds.Count < run.Rounds)
            rounds.Add(_other is null ? [await Resident(null)] : [await Resident(null), await Resident(_other)]);
        Add(work, null, rounds, mebibytes => mebibytes);

        async Task<double> Resident(FileInfo? build)
        {
            await using var store = NewStore(new BankWorkload(accounts), build);
            await Load(store);
            return store.ResidentMebibytes;
        }
    }

    async Task Timed(string work, int accounts, Func<RaftStore, Task> prepare, Func<RaftStore, Task> measured)
    {
        await using var ours = NewStore(new BankWorkload(accounts), null);
        await using var peer = _other is null ? null : NewStore(new BankWorkload(accounts), _other);
        RaftStore[] stores = peer is null ? [ours] : [ours, peer];
        await Prepare(stores, prepare);
        Add(work, peer, await Alternate(stores, run.Rounds, store => Seconds(() => measured(store))), time => time);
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

    async Task<List<T[]>> Alternate<TStore, T>(TStore[] stores, int count, Func<TStore, Task<T>> measure)
        where TStore : WorkloadStore
    {
        List<T[]> rounds = [];
        while (rounds.Count < count)
        {
            rounds.Add(new T[stores.Length]);
            foreach (var (i, store) in stores.Index())
            {
                await store.Resume();
                rounds[^1][i] = await measure(store);
                store.Pause();
                run.Say($"round {rounds.Count}, {store.Title}: {rounds[^1][i]:0.00}");
            }
        }

        return rounds;
    }

    void Add<T>(string work, WorkloadStore? peer, List<T[]> rounds, Func<T, double> figure) =>
        _results.Add(rounds is [[_, _], ..]
            ? BarResult.Beside(peer?.Title ?? "the other build", work, null,
                [.. rounds.Select(round => (figure(round[0]), figure(round[1])))])
            : new(work, "none", $"{Spread.Of([.. rounds.Select(round => figure(round[0]))])}", null));

    // A node takes its pauses for idle time, so its background check would fill far more than its usual 2 % of a run.
    RaftStore NewStore(IWorkload workload, FileInfo? build, string settings = "") =>
        new(workload, NewFolder(),
            $"akka.raft.state-check = off\n{settings}\n{options.GetValue(WorkloadsOptions.Settings)}", build);

    string NewFolder() => Path.Combine(run.Folder, $"{Guid.NewGuid():n}");

    static async Task<double> Seconds(Func<Task> work)
    {
        var began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
