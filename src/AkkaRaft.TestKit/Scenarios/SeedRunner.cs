using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Reports;

namespace AkkaRaft.TestKit.Scenarios;

/// <summary>Runs seeds on several threads, until one fails.</summary>
internal sealed class SeedRunner(Scenario scenario, string test)
{
    /// <summary>The stack size of a simulation's thread, on which Akka nests deeply.</summary>
    public const int StackSize = 16 * 1024 * 1024;

    readonly Lock _gate = new();
    readonly RunCounters _counters = new();

    RunResult? _failed;
    ExceptionDispatchInfo? _broken;

    /// <summary>Called with each run's result, never concurrently.</summary>
    public Action<RunResult>? Ended { get; init; }

    /// <summary>Whether to stop early. Checked before each run.</summary>
    public Func<bool> MustStop { get; init; } = () => false;

    /// <summary>Continues after a failure, and throws none.</summary>
    public bool KeepGoing { get; init; }

    public int Threads { get; init; } = (int)Math.Min(
        Simulate.Number("AKKARAFT_THREADS") ?? (ulong)Environment.ProcessorCount, 256);

    /// <summary>The HTML report and the protocol trace to write; for a single run only.</summary>
    public RunFiles? Files { get; init; }

    /// <summary>See <see cref="ClusterOptions.WatchThreads"/>.</summary>
    public bool WatchThreads { get; init; }

    /// <summary>The command that repeats a seed.</summary>
    public Func<ulong, string>? ReplayCommand { get; init; }

    public RunCounters Run(ulong first, long count)
    {
        var next = -1L;
        var threads = Enumerable.Range(0, (int)Math.Min(Math.Max(1, Threads), count)).Select(_ => new Thread(() =>
        {
            while (Interlocked.Increment(ref next) is var at && at < count && !IsOver()) Work(first + (ulong)at);
        }, StackSize) { IsBackground = true, Name = "AkkaRaft simulation" }).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        _broken?.Throw();
        if (_failed is { } failed && !KeepGoing) throw FailureReport.Of(scenario, failed, test);
        return _counters;
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "What a scenario's own code throws is thrown to its caller; on this thread it would end the "
            + "process.")]
    void Work(ulong seed)
    {
        try
        {
            Note(RunOne(seed));
        }
        catch (Exception broken)
        {
            lock (_gate) _broken ??= ExceptionDispatchInfo.Capture(broken);
        }
    }

    public RunResult RunOne(ulong seed)
    {
        var run = new ScenarioRun(scenario, RunPlanner.Plan(scenario, seed))
        {
            ReplayCommand = ReplayOf(seed), WatchThreads = WatchThreads, Made = Files is null ? null : Files.Attach,
        };
        var result = run.Go();
        Files?.Write(result);
        return result;
    }

    string ReplayOf(ulong seed) =>
        ReplayCommand?.Invoke(seed) ?? $"AKKARAFT_SEED={seed} dotnet test --filter \"FullyQualifiedName~{test}\"";

    bool IsOver()
    {
        lock (_gate) return MustStop() || _broken is not null || (_failed is not null && !KeepGoing);
    }

    void Note(RunResult result)
    {
        lock (_gate)
        {
            _counters.Add(result.Counters);
            // Keep the failure with the lowest seed, whichever thread finishes first.
            if (result.Failure is not null && (_failed is null || result.Plan.Seed < _failed.Plan.Seed))
                _failed = result;
            Ended?.Invoke(result);
        }
    }
}
