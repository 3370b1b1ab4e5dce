using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Metrics;

/// <summary>
/// The instruments of docs/monitoring.md. There is one set in a process, because OpenTelemetry takes the instruments of
/// a second meter of this name for the first one's. Nothing here changes what a node does.
/// </summary>
internal static class RaftMeter
{
    /// <summary>The cluster of the library's own rehearsal of a failover, which has no metrics and no spans.</summary>
    public static readonly ClusterId Unreported = new("akkaraft-rehearsal");

    static readonly Meter Meter = new("AkkaRaft", RaftReleaseStatus.Current);

    // Weak: a simulated crash drops a node without removing it.
    static readonly ConditionalWeakTable<NodeMetrics, object?> Nodes = new();

    public static readonly EventInstruments Events = new(Meter);

    public static readonly ObservableCounter<long> Denials = Meter.CreateObservableCounter("akkaraft.access.denials",
        () => Authorization.DenialCounts.All, "{denial}",
        "Messages and connections that a certificate's role or the deny list does not allow.");

    public static readonly ObservableCounter<long> Replaced = Meter.CreateObservableCounter(
        "akkaraft.connections.replaced", () => Transport.SilenceWatch.Replaced, "{connection}",
        "Silent connections that were closed, because their peer answered on a new one.");

    public static readonly ObservableGauge<double> CertificateTimeLeft = Meter.CreateObservableGauge(
        "akkaraft.certificate.time_left", () => Transport.CertificateWatch.TimeLeft, "s",
        "Time until a TLS certificate in use, or its certificate authority, expires; negative afterwards.");

    // Observable: it starts at zero, so that an alert sees the first failure.
    public static readonly ObservableCounter<long> Failed = Meter.CreateObservableCounter<long>(
        "akkaraft.commands.failed", () => OfAll(node => node.FailedCommands), "{command}",
        "Commands whose handler threw on a node.");

    // Not among the gauges that are sampled at each tick: it changes seldom.
    public static readonly ObservableGauge<int> Diverged = Meter.CreateObservableGauge<int>("akkaraft.state.diverged",
        () => OfAll(node => node.Diverged), "{node}",
        "1 while a node knows that replicas of its group differ, else 0.");

    public static readonly ObservableGauge<int> MachineUnhealthy = Meter.CreateObservableGauge<int>(
        "akkaraft.machine.unhealthy", () => OfAll(node => node.MachineUnhealthy), "{node}",
        "1 while a node reports a problem with its state machine, else 0.");

    public static readonly ObservableGauge<int> Trouble = Meter.CreateObservableGauge("akkaraft.node.trouble",
        () => OfAll(node => node.Surroundings?.Troubles ?? []), "{node}",
        "1 while a node has trouble with its leader, clock, memory or disk space, by cause; else 0.");

    public static readonly ObservableGauge<double> Skew = Meter.CreateObservableGauge("akkaraft.clock.skew",
        () => OfAll(node => node.Surroundings?.Skew ?? []), "s",
        "How far a node's wall clock is ahead of the majority's; negative if it is behind.");

    public static readonly ObservableGauge<double> HeapUse = Meter.CreateObservableGauge("akkaraft.heap.utilization",
        () => OfAll(node => node.Surroundings?.HeapUse ?? []), "{limit}",
        "The managed heap of a node's process, without garbage, as a fraction of its limit.");

    public static readonly ObservableGauge<long> DiskFree = Meter.CreateObservableGauge("akkaraft.disk.free",
        () => OfAll(node => node.Surroundings?.DiskFree ?? []), "By", "Free space on the disk of a node's data.");

    public static readonly ObservableGauge<long> Timers = Meter.CreateObservableGauge("akkaraft.timers",
        () => OfAll(node => node.Timers), "{timer}", "The timers of a node's state machine, by state.");

    public static readonly ObservableGauge<long> Outbox = Meter.CreateObservableGauge("akkaraft.outbox.messages",
        () => OfAll(node => node.OutboxMessages), "{message}", "Undelivered outbox messages, by state.");

    public static readonly ObservableCounter<long> OutboxFailures = Meter.CreateObservableCounter(
        "akkaraft.outbox.failures", () => OfAll(node => node.DeliveryFailures), "{attempt}",
        "Attempts to deliver an outbox message that have failed on a node.");

    public static readonly ObservableGauge<int> Holds = Meter.CreateObservableGauge("akkaraft.holds",
        () => OfAll(node => node.Holds), "{hold}", "What waits for a person, by kind, as far as a node knows.");

    public static readonly ObservableCounter<long> ExpiredRows = Meter.CreateObservableCounter(
        "akkaraft.rows.expired", () => OfAll(node => node.ExpiredRows), "{row}",
        "Rows that a node has removed as a leader, because they had expired.");

    public static readonly ObservableGauge<long> Changes = Meter.CreateObservableGauge("akkaraft.feed.changes",
        () => OfAll(node => node.Changes), "{change}", "The changes that a node's feeds retain.");

    public static readonly ObservableGauge<long> ProjectionOffset = Meter.CreateObservableGauge(
        "akkaraft.projection.offset", () => OfAll(node => node.ProjectionOffsets), "{offset}",
        "The offset of the last event that a projection has handled.");

    public static readonly ObservableGauge<double> ProjectionAge = Meter.CreateObservableGauge(
        "akkaraft.projection.event_age", () => OfAll(node => node.ProjectionAges), "s",
        "The age of the last event that a projection has handled.");

    static readonly ObservableGauge<int> Role = Meter.CreateObservableGauge<int>("akkaraft.node.role",
        () => OfAll(node => node.Roles), "{node}", "1 for the role that a node has, 0 for each other one.");

    static readonly ObservableGauge<long> ApplyLag = Meter.CreateObservableGauge<long>("akkaraft.apply.lag",
        () => OfAll(node => node.ApplyLag), "{entry}", "Committed entries that a node has not applied yet.");

    static readonly ObservableGauge<long> PeerLag = Meter.CreateObservableGauge<long>("akkaraft.peer.lag",
        () => OfAll(node => node.PeerLags), "{entry}", "Entries of a leader that a peer has not stored yet.");

    static readonly ObservableGauge<long> SnapshotSize = Meter.CreateObservableGauge<long>("akkaraft.snapshot.size",
        () => OfAll(node => node.SnapshotSize), "By", "Size of a node's newest snapshot.");

    static readonly ObservableGauge<int> IsRepairing = Meter.CreateObservableGauge<int>("akkaraft.node.repairing",
        () => OfAll(node => node.IsRepairing), "{node}", "1 while a node repairs its log or its snapshot, else 0.");

    // Observable: most corruption is found at a start, perhaps before anybody listens.
    public static readonly ObservableCounter<long> Corruptions = Meter.CreateObservableCounter<long>(
        "akkaraft.storage.corruptions", () => OfAll(node => node.Corruptions), "{fault}",
        "Times that a node has found corrupt or unreadable data.");

    // The histogram of journal writes cannot show this: it has only those that were confirmed.
    public static readonly ObservableGauge<double> Stalled = Meter.CreateObservableGauge<double>(
        "akkaraft.storage.stalled", () => OfAll(node => node.Stalled), "s",
        "Time for which a node's storage has been failing, or has confirmed no pending write; else 0.");

    public static readonly ObservableGauge<double> BackupAge = Meter.CreateObservableGauge("akkaraft.backup.age",
        () => BackupMetrics.Ages, "s", "Age of the newest verified backup in a node's backup folder.");

    public static readonly ObservableGauge<double> BackupOverdue =
        Meter.CreateObservableGauge("akkaraft.backup.overdue",
        () => BackupMetrics.Delays, "s", "Time since the next backup was due in a node's backup folder, else 0.");

    public static readonly ObservableGauge<double> ArchiveLag = Meter.CreateObservableGauge("akkaraft.archive.lag",
        () => BackupMetrics.ArchiveLags, "s", "Time since the log archive could restore all that a leader committed.");

    public static readonly ObservableCounter<long> ArchiveGaps = Meter.CreateObservableCounter("akkaraft.archive.gaps",
        () => BackupMetrics.ArchiveGaps, "{gap}", "Times that a leader could not continue the log archive's chain.");

    /// <summary>Whether a listener needs the gauges that are sampled at each tick.</summary>
    public static bool NeedsSamples =>
        ApplyLag.Enabled || PeerLag.Enabled || SnapshotSize.Enabled || IsRepairing.Enabled;

    /// <returns>Null if the cluster reports nothing.</returns>
    public static EventInstruments? For(ClusterId cluster) => cluster == Unreported ? null : Events;

    /// <summary>Shows the node's gauges, until <see cref="Remove"/>.</summary>
    public static void Add(NodeMetrics node)
    {
        if (node.Events is not null) Nodes.Add(node, null);
    }

    public static void Remove(NodeMetrics node) => Nodes.Remove(node);

    static IEnumerable<Measurement<T>> OfAll<T>(Func<NodeMetrics, IEnumerable<Measurement<T>>> measure)
        where T : struct => Nodes.SelectMany(node => measure(node.Key));
}
