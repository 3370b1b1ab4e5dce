using System.Diagnostics;

namespace AkkaRaft.Build;

/// <summary>Shows which parts of a test run are in progress, and remembers how long each part took.</summary>
internal sealed class TestProgress : IDisposable
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    readonly Stopwatch _clock = Stopwatch.StartNew();
    readonly List<(string Name, Func<string>? State)> _running = [];
    readonly List<(string Name, TimeSpan Took)> _ended = [];
    readonly Lock _gate = new();
    readonly Timer _timer;

    public TestProgress() => _timer = new Timer(_ => Show(), null, Interval, Interval);

    /// <summary>Runs one part.</summary>
    /// <param name="name">What the output calls it.</param>
    /// <param name="work">The part itself.</param>
    /// <param name="state">Says how far it has come.</param>
    public async Task<T> Of<T>(string name, Func<Task<T>> work, Func<string>? state = null)
    {
        var start = _clock.Elapsed;
        lock (_gate) _running.Add((name, state));
        Show();
        try
        {
            return await work();
        }
        finally
        {
            lock (_gate)
            {
                _running.Remove((name, state));
                _ended.Add((name, _clock.Elapsed - start));
            }
        }
    }

    public void PrintTimes()
    {
        Console.WriteLine($"the parts, some of which ran side by side, took {Minutes(_clock.Elapsed)}:");
        foreach (var (name, took) in _ended) Console.WriteLine($"{Minutes(took),9}  {name}");
    }

    /// <inheritdoc />
    public void Dispose() => _timer.Dispose();

    static string Minutes(TimeSpan time) => $"{(int)time.TotalMinutes}:{time.Seconds:00}";

    void Show()
    {
        lock (_gate)
        {
            var parts = _running.Select(part => part.State is null ? part.Name : $"{part.Name} ({part.State()})");
            if (_running.Count > 0) Log.Note($"[{Minutes(_clock.Elapsed)}] {string.Join(", ", parts)}");
        }
    }
}
