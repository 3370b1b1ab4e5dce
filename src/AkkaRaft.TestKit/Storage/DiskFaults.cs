using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit;

/// <summary>The latency and faults of a node's disk. Changes affect new operations, and all crashes.</summary>
public sealed record DiskFaults
{
    /// <summary>Fast and fault-free; crashes still tear writes.</summary>
    public static DiskFaults None { get; } = new();

    /// <summary>The shortest time of an operation.</summary>
    public TimeSpan LatencyMin { get; init; } = TimeSpan.FromMicroseconds(100);

    /// <summary>The longest time, unless slow or stalled.</summary>
    public TimeSpan LatencyMax { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>The probability that an operation is slow.</summary>
    public double SlowProbability { get; init; }

    /// <summary>The shortest extra time of a slow operation.</summary>
    public TimeSpan SlowMin { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest extra time of a slow operation.</summary>
    public TimeSpan SlowMax { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The probability that an operation stalls for <see cref="StallTime"/>.</summary>
    public double StallProbability { get; init; }

    /// <summary>
    /// How long a stall lasts. Beyond the plug-in's <c>circuit-breaker.call-timeout</c> an operation is reported as
    /// failed, and may still succeed.
    /// </summary>
    public TimeSpan StallTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The probability that a write or deletion fails.</summary>
    public double FailProbability { get; init; }

    /// <summary>The share of failed writes that are on disk.</summary>
    public double FailedButStored { get; init; } = 0.5;

    /// <summary>
    /// The probability that an atomic write, not its whole batch, is rejected and definitely not stored.
    /// </summary>
    public double RejectProbability { get; init; }

    /// <summary>The probability that a recovery's read fails, perhaps after some events.</summary>
    public double ReadErrorProbability { get; init; }

    /// <summary>The probability that a crash keeps an unfinished write.</summary>
    public double CrashKeepsWhole { get; init; } = 0.4;

    /// <summary>
    /// The probability that a crash keeps only the first atomic writes of a batch; a single one is then lost. What
    /// neither probability keeps is lost too.
    /// </summary>
    public double CrashKeepsPrefix { get; init; } = 0.2;

    /// <summary>Throws <see cref="ArgumentOutOfRangeException"/> for impossible values.</summary>
    internal DiskFaults Checked()
    {
        Ordered(LatencyMin, LatencyMax, nameof(LatencyMin), nameof(LatencyMax));
        Ordered(SlowMin, SlowMax, nameof(SlowMin), nameof(SlowMax));
        Ordered(TimeSpan.Zero, StallTime, "zero", nameof(StallTime));
        Probability(SlowProbability);
        Probability(StallProbability);
        Probability(FailProbability);
        Probability(FailedButStored);
        Probability(RejectProbability);
        Probability(ReadErrorProbability);
        Probability(CrashKeepsWhole);
        Probability(CrashKeepsPrefix);
        Probability(CrashKeepsWhole + CrashKeepsPrefix);
        return this;
    }

    internal static void Probability(double value, string owner = nameof(DiskFaults),
        [CallerArgumentExpression(nameof(value))] string name = "")
    {
        if (value is >= 0 and <= 1) return;
        throw new ArgumentOutOfRangeException(name, value,
            $"{owner}: {name} = {value} is not a probability. Give a number from 0 to 1.");
    }

    static void Ordered(TimeSpan min, TimeSpan max, string minName, string maxName)
    {
        if (min >= TimeSpan.Zero && min <= max) return;
        throw new ArgumentOutOfRangeException(maxName, max,
            $"DiskFaults: {minName} = {min} and {maxName} = {max}: no time may be negative, nor {maxName} below "
            + $"{minName}.");
    }
}
