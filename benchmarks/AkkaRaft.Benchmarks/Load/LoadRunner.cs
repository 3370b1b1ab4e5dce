using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaRaft.Benchmarks.Contenders;
using HdrHistogram;

namespace AkkaRaft.Benchmarks.Load;

/// <summary>
/// Generates a load. In an open loop, latency counts from when an operation was due, so a stall delays all operations
/// that were due during it (no coordinated omission).
/// </summary>
internal sealed class LoadRunner
{
    /// <summary>Operations within this time start together: a wake-up for each would load the CPU.</summary>
    const int ShortestSleepMicroseconds = 100;

    /// <summary>No value recurs within this many bytes, so that a store gains nothing by compressing a batch.</summary>
    const int DistinctBytes = 128 * 1024;

    readonly IStoreClient _store;
    readonly LoadRequest _request;
    readonly LongConcurrentHistogram _latencies = Histograms.New();
    readonly byte[] _random;
    readonly List<long> _times = [];
    long _measureFrom;
    long _measureUntil;
    long _key;
    long _done;
    long _failed;
    long _shed;
    long _lateness;
    long _started;
    (long Time, long End) _slowest;
    int _inFlight;
    string? _firstFailure;

    LoadRunner(IStoreClient store, LoadRequest request)
    {
        _store = store;
        _request = request;
        _random = new byte[DistinctBytes + request.Bytes];
        Random.Shared.NextBytes(_random);
    }

    public static async Task<LoadReport> Run(IStoreClient store, LoadRequest request)
    {
        var runner = new LoadRunner(store, request);
        var begun = Stopwatch.GetTimestamp();
        runner._measureFrom = begun + Ticks(request.WarmUp);
        runner._measureUntil = runner._measureFrom + Ticks(request.Measured);
        await (request.Rate > 0
            ? Task.Factory.StartNew(() => runner.Open(begun), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default).Unwrap()
            : Task.WhenAll(Enumerable.Range(0, request.InFlight).Select(_ => Task.Run(runner.Closed))));
        return new LoadReport(runner._done, runner._failed, runner._shed, request.Measured.TotalSeconds,
            Histograms.Encode(runner._latencies))
        {
            AcknowledgedAt = [.. runner._times.Order()],
            SlowestEndedAt = runner._slowest.End,
            LateMicroseconds = Microseconds(runner._lateness / Math.Max(1, runner._started)),
            FirstFailure = runner._firstFailure,
        };
    }

    /// <summary>Converts <see cref="Stopwatch"/> ticks, whose clock all processes of a machine share.</summary>
    public static long Microseconds(long ticks) => ticks / (Stopwatch.Frequency / 1_000_000);

    static long Ticks(TimeSpan time) => (long)(time.TotalSeconds * Stopwatch.Frequency);

    async Task Closed()
    {
        for (var begin = Stopwatch.GetTimestamp(); begin < _measureUntil; begin = Stopwatch.GetTimestamp())
            await One(begin);
    }

    // On its own thread: .NET's timers follow the kernel's coarse clock, whose steps of 4 ms would count as latency.
    Task Open(long begun)
    {
        var interval = Stopwatch.Frequency / _request.Rate;
        var under = new List<Task>();
        for (var (number, due) = (0L, begun); due < _measureUntil; due = begun + (long)(++number * interval))
        {
            while (due - Stopwatch.GetTimestamp() is > 0 and var early)
            {
                under.RemoveAll(task => task.IsCompleted);
                _ = Sleep((int)Math.Clamp(Microseconds(early), ShortestSleepMicroseconds, 100_000));
            }

            if (due >= _measureFrom) (_lateness, _started) = (_lateness + Stopwatch.GetTimestamp() - due, _started + 1);
            if (Volatile.Read(ref _inFlight) < _request.InFlight) under.Add(One(due));
            else if (due >= _measureFrom) _shed++;
        }

        return Task.WhenAll(under);
    }

    [DllImport("libc", EntryPoint = "usleep")]
    static extern int Sleep(int microseconds);

    async Task One(long begin)
    {
        Interlocked.Increment(ref _inFlight);
        var number = Interlocked.Increment(ref _key);
        var key = (int)(number % LoadRequest.Keys);
        var value = _random.AsMemory((int)(number * _request.Bytes % DistinctBytes), _request.Bytes);
        try
        {
            await (_request.Kind switch
            {
                LoadKind.Write => _store.Write(key, value),
                LoadKind.Read => _store.Read(key),
                LoadKind.HandOver => CoordinationLoad.Of(_store).HandOver(),
                _ => CoordinationLoad.Of(_store).Notify(),
            }).ConfigureAwait(false);
            Note(begin, Stopwatch.GetTimestamp());
        }
        catch (Exception problem)
        {
            // Record a failure even outside the measured time.
            Interlocked.CompareExchange(ref _firstFailure, $"{problem.GetType().Name}: {problem.Message}", null);
            if (begin >= _measureFrom) Interlocked.Increment(ref _failed);
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }

    void Note(long begin, long end)
    {
        if (_request.KeepTimes)
        {
            lock (_times)
            {
                _times.Add(Microseconds(end));
                if (end - begin > _slowest.Time) _slowest = (end - begin, Microseconds(end));
            }
        }

        // A closed loop counts what was acknowledged in the measured time, an open one all that were due in it.
        if (_request.Rate > 0 ? begin < _measureFrom : end < _measureFrom || end >= _measureUntil) return;
        Interlocked.Increment(ref _done);
        _latencies.RecordValue(Math.Clamp(Microseconds(end - begin), 1, Histograms.Highest));
    }
}
