using System.Diagnostics.Metrics;

namespace AkkaRaft.Metrics;

/// <summary>The instruments of <see cref="RaftMeter"/> that record events. All others are polled.</summary>
internal sealed class EventInstruments(Meter meter)
{
    // From a fast disk to a timeout. The default buckets are made for milliseconds.
    static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries =
            [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    public Histogram<double> Operations { get; } = meter.CreateHistogram("akkaraft.client.operation.duration",
        "s", "Time from a client's command or query to its end.", tags: null, Seconds);

    public Histogram<double> Commits { get; } = meter.CreateHistogram("akkaraft.commit.duration",
        "s", "Time from a leader's append to its commit.", tags: null, Seconds);

    public Histogram<double> JournalWrites { get; } = meter.CreateHistogram("akkaraft.journal.write.duration",
        "s", "Time until a node's own journal has stored log entries.", tags: null, Seconds);

    public Counter<long> Applied { get; } = meter.CreateCounter<long>("akkaraft.entries.applied",
        "{entry}", "Log entries that a node's state machine has applied.");

    public Counter<long> LeaderChanges { get; } = meter.CreateCounter<long>("akkaraft.leader.changes",
        "{change}", "New leaders that a node has learned of.");

    public Counter<long> Refused { get; } = meter.CreateCounter<long>("akkaraft.proposals.refused",
        "{proposal}", "Commands that a leader has refused.");
}
