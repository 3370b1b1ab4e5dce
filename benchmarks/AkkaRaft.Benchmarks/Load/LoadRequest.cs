using System.Text.Json.Serialization;

namespace AkkaRaft.Benchmarks.Load;

internal enum LoadKind
{
    Write,

    Read,

    /// <summary>Acquires and releases one lock. Each operation in flight is another owner.</summary>
    HandOver,

    /// <summary>A put, until all watchers have it.</summary>
    Notify,
}

/// <summary>
/// A load. A closed loop (<c>Rate</c> 0) always has <c>InFlight</c> operations in flight. An open loop starts
/// <c>Rate</c> per second regardless of the answers, and sheds those above <c>InFlight</c>. The warm-up is for the JIT.
/// </summary>
internal sealed record LoadRequest(LoadKind Kind, int InFlight, double Rate, TimeSpan WarmUp, TimeSpan Measured)
{
    public const int ValueBytes = 256;

    public const int Keys = 1000;

    /// <summary>Of each value that is written.</summary>
    public int Bytes { get; init; } = ValueBytes;

    /// <summary>For a fail-over's time-line.</summary>
    public bool KeepTimes { get; init; }
}

/// <summary>
/// The result of a load, without its warm-up. <c>Shed</c> operations have no latency; any of them means that the load
/// exceeded the store's capacity. <c>Histogram</c> is HdrHistogram V2, compressed, base64, in microseconds from when an
/// operation was due.
/// </summary>
internal sealed record LoadReport(long Done, long Failed, long Shed, double Seconds, string Histogram)
{
    /// <summary>Microseconds of the machine's monotonic clock.</summary>
    public long[] AcknowledgedAt { get; init; } = [];

    /// <summary>When the operation with the highest latency was acknowledged, by the same clock.</summary>
    public long SlowestEndedAt { get; init; }

    /// <summary>How late an open loop started its operations, on average. That is part of their latency.</summary>
    public long LateMicroseconds { get; init; }

    public string? FirstFailure { get; init; }

    [JsonIgnore]
    public double PerSecond => Done / Seconds;
}
