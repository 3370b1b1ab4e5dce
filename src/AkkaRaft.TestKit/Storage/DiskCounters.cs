namespace AkkaRaft.TestKit;

/// <summary>What happened on a disk.</summary>
internal sealed class DiskCounters
{
    /// <summary>Batches that journals began to write.</summary>
    public long Writes { get; internal set; }

    /// <summary>Durable events.</summary>
    public long Events { get; internal set; }

    /// <summary>Durable bytes; 0 if the disk keeps objects.</summary>
    public long Bytes { get; internal set; }

    /// <summary>Slow or stalled operations.</summary>
    public long Slow { get; internal set; }

    /// <summary>Operations reported as failed after the plug-in's call-timeout.</summary>
    public long TimedOut { get; internal set; }

    /// <summary>Failed writes and deletions.</summary>
    public long Failed { get; internal set; }

    /// <summary>Failed writes that are on disk, also in part.</summary>
    public long FailedButStored { get; internal set; }

    /// <summary>Writes whose sequence number another writer had used.</summary>
    public long Conflicts { get; internal set; }

    /// <summary>Rejected atomic writes.</summary>
    public long Rejected { get; internal set; }

    /// <summary>Reads by recoveries.</summary>
    public long Reads { get; internal set; }

    /// <summary>Failed reads by recoveries.</summary>
    public long ReadErrors { get; internal set; }

    /// <summary>Durable snapshots.</summary>
    public long Snapshots { get; internal set; }

    /// <summary>Crashes.</summary>
    public long Crashes { get; internal set; }

    /// <summary>Writes that a crash lost.</summary>
    public long Lost { get; internal set; }

    /// <summary>Unfinished writes that a crash left intact.</summary>
    public long KeptWhole { get; internal set; }

    /// <summary>Unfinished writes that a crash left in part.</summary>
    public long KeptPrefix { get; internal set; }

    /// <summary>Adds another disk's counts.</summary>
    /// <param name="other">The other disk's.</param>
    public void Add(DiskCounters other)
    {
        ArgumentNullException.ThrowIfNull(other);
        RunCounters.AddCounts(this, other);
    }

    /// <summary>One line.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Writes} writes, {Events} events, {Bytes} bytes, {Snapshots} snapshots; {Slow} slow, {TimedOut} timed out, "
        + $"{Failed} failed ({FailedButStored} of them stored), {Conflicts} conflicts, {Rejected} rejected; {Reads} "
        + $"reads, {ReadErrors} read errors; {Crashes} crashes: {Lost} writes lost, {KeptWhole} kept, {KeptPrefix} "
        + $"kept in part");
}
