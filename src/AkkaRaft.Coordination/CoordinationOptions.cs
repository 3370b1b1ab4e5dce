using Microsoft.Extensions.Logging;

namespace AkkaRaft.Coordination;

/// <summary>How this process holds locks and leases.</summary>
public sealed record CoordinationOptions
{
    /// <summary>
    /// How long the locks of a dead process stay taken: 1 second to 1 minute. Default 10 s. A live process loses them
    /// if it is paused or without a leader for about two thirds of this.
    /// </summary>
    public TimeSpan LeaseDuration { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// By how much a node's monotonic clock may run faster than this process's. Default 0.1, which is 10 %.
    /// </summary>
    public double ClockDriftBound { get; set; } = 0.1;

    /// <summary>
    /// How this process appears as a <see cref="LockHolder.Owner"/>. Default: machine and process id.
    /// </summary>
    public string Owner { get; set; } =
        string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}:{Environment.ProcessId}");

    /// <summary>The monotonic clock by which this process decides that its locks and leases have expired.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Gets warnings about outages, lost leases and leaked handles. Default: the host's, or none.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>Runs the background work, which must not depend on a caller's actor or UI thread.</summary>
    internal TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    /// <summary>How many bytes may be queued for the consumer of a watch before its reading pauses.</summary>
    internal long MaxWatchBacklog { get; init; } = 4 * 1024 * 1024;

    /// <summary>A validated copy, which the caller cannot change.</summary>
    internal CoordinationOptions Checked()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(LeaseDuration, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(LeaseDuration, CoordinationMachine.LongestLockLease);
        if (ClockDriftBound is not (>= 0 and <= 10))
            throw new ArgumentOutOfRangeException(nameof(ClockDriftBound), ClockDriftBound, "It must be from 0 to 10.");
        ArgumentNullException.ThrowIfNull(TimeProvider);
        return this with { Owner = KeyLimits.Checked(Owner) };
    }
}
