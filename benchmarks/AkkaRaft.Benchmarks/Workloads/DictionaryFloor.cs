using System.Diagnostics;
using System.Globalization;
using AkkaRaft.Benchmarks.Bars;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>A workload's handlers on dictionaries of the same records. They store nothing, and never undo.</summary>
internal interface IDictionaryHandlers
{
    /// <summary>Takes a command of <see cref="IWorkload.Population"/>.</summary>
    void Load(object command);

    object? Handle(object request, DateTimeOffset time);
}

/// <summary>
/// The CPU time that a workload's handlers need without AkkaRaft. They run in a process of their own, so that they have
/// the runtime settings of a node, and their heap does not slow the client.
/// </summary>
internal static class DictionaryFloor
{
    public const string Kind = "dictionaries";

    const int Batch = 200;

    public static Task<WorkerProcess> Start(ITpcWorkload workload, string folder) => WorkerProcess.Start(
        Path.Combine(folder, $"{Kind}.log"), ["bar", BarProgram.Command, Kind, workload.Name, $"{workload.Scale}"]);

    public static async Task<int> Run(string name, string scale)
    {
        var size = int.Parse(scale, CultureInfo.InvariantCulture);
        var isBank = name == Bank.Name;
        ITpcWorkload workload = isBank ? new BankWorkload(size * Bank.AccountsPerBranch) : new WholesaleWorkload(size);
        IDictionaryHandlers handlers = isBank ? new BankFloor() : new WholesaleFloor();
        foreach (var command in workload.Population()) handlers.Load(command);
        await WorkerProgram.Serve(null, floor: time => Microseconds(workload, handlers, time));
        return 0;
    }

    /// <summary>Like <c>Update</c> of a table.</summary>
    public static TValue Update<TKey, TValue>(this Dictionary<TKey, TValue> table, TKey key,
        Func<TValue, TValue> change) where TKey : notnull => table[key] = change(table[key]);

    // Drawing the inputs is the client's work, so it is not counted. Neither is a batch with a garbage collection:
    // the inputs cause those too, and a single one can take longer than the rest of a turn.
    static double Microseconds(ITpcWorkload workload, IDictionaryHandlers handlers, TimeSpan time)
    {
        var (began, nanoseconds, done) = (Stopwatch.GetTimestamp(), 0L, 0);
        do
        {
            object[] requests = [.. Enumerable.Range(0, Batch).Select(_ => workload.NextRequest())];
            var (now, collections) = (TimeProvider.System.GetUtcNow(), GC.CollectionCount(0));
            var before = ThreadCpu.Nanoseconds;
            foreach (var request in requests) GC.KeepAlive(handlers.Handle(request, now));
            if (GC.CollectionCount(0) != collections) continue;
            nanoseconds += ThreadCpu.Nanoseconds - before;
            done += Batch;
        }
        while (done == 0 || Stopwatch.GetElapsedTime(began) < time);
        return nanoseconds / 1e3 / done;
    }
}
