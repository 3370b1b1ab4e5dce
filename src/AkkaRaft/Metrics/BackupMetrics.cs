using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace AkkaRaft.Metrics;

/// <summary>Feeds the <see cref="RaftMeter"/>'s gauges of a node's scheduled backups, until disposed.</summary>
internal sealed class BackupMetrics : IDisposable
{
    static readonly ConcurrentDictionary<BackupMetrics, bool> Nodes = [];

    readonly KeyValuePair<string, object?>[] _node;
    readonly TimeProvider _time;

    volatile Known _known;

    public BackupMetrics(RaftSettings settings, TimeProvider time, DateTimeOffset due)
    {
        (_node, _time, _known) = (NodeMetrics.TagsOf(settings), time, new Known(null, due));
        Nodes[this] = true;
    }

    public static IEnumerable<Measurement<double>> Ages =>
        Nodes.Keys.SelectMany(node => node.Since(node._known.Newest));

    public static IEnumerable<Measurement<double>> Delays => Nodes.Keys.SelectMany(node => node.Since(node._known.Due));

    public static IEnumerable<Measurement<double>> ArchiveLags => Nodes.Keys.SelectMany(node =>
        node.Archive?.Invoke() is var (lag, _) ? [new(lag.TotalSeconds, node._node)] : (Measurement<double>[])[]);

    public static IEnumerable<Measurement<long>> ArchiveGaps => Nodes.Keys.SelectMany(node =>
        node.Archive?.Invoke() is var (_, gaps) ? [new(gaps, node._node)] : (Measurement<long>[])[]);

    /// <summary>Reads the log archive's figures; null without an archive.</summary>
    public Func<(TimeSpan Lag, long Gaps)>? Archive { get; init; }

    public void Set(DateTimeOffset? newest, DateTimeOffset due) => _known = new Known(newest, due);

    public void Dispose() => Nodes.TryRemove(this, out _);

    IEnumerable<Measurement<double>> Since(DateTimeOffset? moment) =>
        moment is { } then ? [new(Math.Max(0, (_time.GetUtcNow() - then).TotalSeconds), _node)] : [];

    sealed record Known(DateTimeOffset? Newest, DateTimeOffset Due);
}
