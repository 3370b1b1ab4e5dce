using System.Diagnostics;

namespace AkkaRaft.Metrics;

/// <summary>
/// Begins and ends the spans of docs/monitoring.md. Neither changes <see cref="Activity.Current"/>: actors share their
/// threads, and callers have spans of their own.
/// </summary>
internal static class RaftSpans
{
    static readonly ActivitySource Source = new("AkkaRaft", RaftReleaseStatus.Current);

    public static bool HasListeners => Source.HasListeners();

    /// <summary>Starts a span; null if no listener samples it. The default parent is the caller's span.</summary>
    /// <param name="name">The span's name.</param>
    /// <param name="kind">Its kind.</param>
    /// <param name="parent">The span that it is a part of.</param>
    /// <param name="at">Its beginning; the default is now.</param>
    public static Activity? Begin(string name, ActivityKind kind, ActivityContext parent = default,
        DateTimeOffset at = default)
    {
        if (!Source.HasListeners()) return null;
        var current = Activity.Current;
        var span = Source.StartActivity(name, kind, parent, startTime: at);
        Activity.Current = current;
        return span;
    }

    /// <summary>Ends a span, by default now, unless it has ended already.</summary>
    public static void End(Activity span, DateTimeOffset? at = null)
    {
        if (span.IsStopped) return;
        if (at is { } end) span.SetEndTime(end.UtcDateTime);
        var current = Activity.Current;
        span.Stop();
        Activity.Current = current;
    }
}
