namespace AkkaRaft.TestKit.Shrinking;

/// <summary>
/// Limits the shrinking of a failed run: by runs, so that a failure shrinks identically everywhere, and by real time,
/// which the last run may exceed.
/// </summary>
internal sealed class ShrinkBudget(int maxRuns = 400, TimeSpan? maxTime = null, TimeProvider? clock = null)
{
    readonly TimeProvider _clock = clock ?? TimeProvider.System;
    readonly TimeSpan _maxTime = maxTime ?? TimeSpan.FromSeconds(60);
    readonly long _started = (clock ?? TimeProvider.System).GetTimestamp();

    public int Runs { get; private set; }

    public TimeSpan Passed => _clock.GetElapsedTime(_started);

    /// <summary>The limit that was reached.</summary>
    public string? Reached { get; private set; }

    /// <summary>Uses up one run; false if none is left.</summary>
    public bool Take()
    {
        if (Reached is not null) return false;
        if (Runs >= maxRuns) Reached = $"the limit of {maxRuns} runs was reached";
        else if (Passed >= _maxTime)
            Reached = $"the limit of {_maxTime.TotalSeconds:0.###} seconds was reached, after {Runs} runs";
        else Runs++;
        return Reached is null;
    }
}
