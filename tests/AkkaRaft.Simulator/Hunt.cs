using System.Diagnostics;
using System.Globalization;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Reports;
using AkkaRaft.TestKit.Scenarios;
using AkkaRaft.TestKit.Shrinking;

namespace AkkaRaft.Simulator;

public sealed class Hunt
{
    const int MaxPages = 10;

    static readonly TimeSpan Progress = TimeSpan.FromSeconds(30);

    readonly string _machine;
    readonly string _faults;
    readonly int? _nodes;
    readonly int? _seconds;
    readonly Scenario _scenario;

    /// <summary>Null <paramref name="nodes"/> or <paramref name="seconds"/>: each seed draws them.</summary>
    public Hunt(string machine, string faults, int? nodes = null, int? seconds = null)
    {
        _machine = machine;
        _faults = faults;
        _nodes = nodes;
        _seconds = seconds;
        _scenario = Simulate.Defined(cluster =>
        {
            Hunts.Of(machine, Hunts.Profiles[faults])(cluster);
            if (nodes is { } count) cluster.Nodes(count);
            if (seconds is { } time) cluster.For(time.Seconds());
        });
    }

    /// <summary>
    /// The start of a range of a million new seeds, from the clock. Tests use fixed seeds instead.
    /// </summary>
    public static ulong FreshSeed() => (ulong)(DateTime.UtcNow - new DateTime(2026, 1, 1)).TotalSeconds * 1_000_000;

    public static string ReplayCommand(
        string machine, string faults, ulong seed, int? nodes = null, int? seconds = null) =>
        $"./build.sh simulate --machine {machine} --faults {faults}"
        + $"{Option("--nodes", nodes)}{Option("--seconds", seconds)} --seed {seed}";

    static string Option(string name, int? value) => value is { } known ? $" {name} {known}" : "";

    /// <summary>Prints the events and the hash of all steps. Returns the exit code.</summary>
    public int RunOne(ulong seed, string? html, string? trace)
    {
        RunResult result;
        try
        {
            using var files = new RunFiles(Title, html, trace);
            result = new SeedRunner(_scenario, "hunt")
                { ReplayCommand = Replay, WatchThreads = true, Files = files }.RunOne(seed);
        }
        catch (IOException refused)
        {
            Console.Error.WriteLine(refused.Message);
            return 1;
        }

        Console.WriteLine(result.Counters);
        if (html is not null) Console.WriteLine($"the run as a page: {html}");
        if (trace is not null) Console.WriteLine($"the protocol events: {trace}");
        Console.WriteLine($"seed {seed}: trace hash {result.TraceHash:x16}");
        if (result.Failure is null) return 0;
        Console.WriteLine(FailureReport.Of(_scenario, result, _machine).Message);
        return 1;
    }

    /// <summary>Divides the seeds and the time evenly among the hunts. Returns the exit code.</summary>
    public static int RunAll(
        IReadOnlyList<Hunt> hunts, ulong first, long count, TimeSpan? time, int threads, string failures)
    {
        var (passed, failed) = (0L, 0L);
        for (var i = 0; i < hunts.Count; i++)
        {
            // The first hunts get the rest.
            var share = (count / hunts.Count) + (i < count % hunts.Count ? 1 : 0);
            if (share == 0) break;
            var ended = hunts[i].RunMany(first, share, time / hunts.Count, threads, failures);
            (passed, failed) = (passed + ended.Passed, failed + ended.Failed);
            first += (ulong)(ended.Passed + ended.Failed);
        }

        if (hunts.Count > 1) Console.WriteLine($"together: {Verdict(passed, failed)}");
        return failed == 0 && passed > 0 ? 0 : 1;
    }

    static string Verdict(long passed, long failed) => $"{passed} seeds passed, {failed} failed";

    /// <summary>Continues after failures and keeps each as a file, the first ones as pages too.</summary>
    public (long Passed, long Failed) RunMany(ulong first, long count, TimeSpan? time, int threads, string failures)
    {
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"machine {_machine}, faults {_faults}, {(_nodes is { } nodes ? $"{nodes} nodes, " : "")}seeds from "
                + $"{first}, {(time is { } limit ? $"for {limit.TotalMinutes:0.#} minutes" : $"{count} of them")}, "
                + $"{threads} at once"));
        var watch = Stopwatch.StartNew();
        var failed = 0;
        var sum = new RunCounters();
        var told = TimeSpan.Zero;
        new SeedRunner(_scenario, "hunt")
        {
            Threads = threads,
            KeepGoing = true,
            ReplayCommand = Replay,
            MustStop = () => watch.Elapsed > time,
            Ended = result =>
            {
                sum.Add(result.Counters);
                if (result.Failure is not null)
                {
                    failed++;
                    Keep(result, failures, withPage: failed <= MaxPages);
                }

                if (watch.Elapsed - told < Progress) return;
                told = watch.Elapsed;
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{watch.Elapsed:hh\\:mm\\:ss} {failed} failed; {sum}"));
            },
        }.Run(first, count);

        var cpu = Process.GetCurrentProcess().TotalProcessorTime;
        Console.WriteLine(sum);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{sum.Messages / cpu.TotalSeconds:0} messages and {sum.VirtualTime / cpu:0.0} virtual s per CPU s; "
                + $"{cpu.TotalSeconds:0} CPU s"));
        Console.WriteLine(Verdict(sum.Runs - failed, failed));
        return (sum.Runs - failed, failed);
    }

    string Title => $"{_machine}, faults {_faults}";

    string Replay(ulong seed) => ReplayCommand(_machine, _faults, seed, _nodes, _seconds);

    void Keep(RunResult result, string folder, bool withPage)
    {
        var report = FailureReport.Of(_scenario, result, _machine, folder, Shrinking);
        Console.WriteLine(
            $"seed {result.Plan.Seed} FAILED: {result.Failure!.Problem}; repeat it: {Replay(result.Plan.Seed)}; see "
            + $"{folder}");
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, $"{_machine}-{result.Plan.Seed}-report.txt"), report.Message);
        if (!withPage) return;
        // The same run once more, recorded.
        using var files = new RunFiles(Title, Path.Combine(folder, $"{_machine}-{result.Plan.Seed}.html"), null);
        new SeedRunner(_scenario, "hunt") { ReplayCommand = Replay, Files = files }.RunOne(result.Plan.Seed);
    }

    static ShrinkBudget? Shrinking => Environment.GetEnvironmentVariable("AKKARAFT_SHRINK") == "0" ? null
        : new ShrinkBudget();
}
