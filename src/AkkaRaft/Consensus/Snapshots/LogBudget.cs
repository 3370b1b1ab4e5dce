namespace AkkaRaft.Consensus;

/// <summary>Keeps the log in memory within <see cref="CoreOptions.LogLimit"/>, however large the state is.</summary>
/// <remarks>
/// The log is longest just before a snapshot is stored. It then has four parts, each with a share of the limit:
/// <list type="number">
/// <item>Entries that the previous snapshot covers, kept for peers and the archive. They get what the other parts
/// leave, which is at least 1/6 (<see cref="MustCompactTo"/>).</item>
/// <item>Entries between the two snapshots: 3/8, after which a snapshot is due (<see cref="IsSnapshotDue"/>).</item>
/// <item>Entries that were applied while the snapshot was written: 3/8. As this share fills, the snapshot is written
/// faster (<see cref="WantedBytes"/>), and then the machine gets entries more slowly (<see cref="Room"/>).</item>
/// <item>Entries that are not yet applied: 1/12, which is the default limit of <see cref="ApplyBacklog"/>.</item>
/// </list>
/// </remarks>
internal sealed class LogBudget(NodeState node)
{
    readonly double _limit = node.Options.LogLimit;

    // Some of the recently applied entries, each with the size of all entries that were applied up to it.
    readonly Queue<(LogIndex Index, long Fed)> _marks = [];
    double _nextMark;

    // The snapshot in progress: its estimated size, how much of it is written, and the log applied while it hung.
    double _expected;
    long _written;
    double _excused;
    TimeSpan? _waitingSince;

    /// <summary>The entries up to here no longer fit, and a snapshot covers them. Nobody may keep them.</summary>
    public LogIndex MustCompactTo
    {
        get => LogIndex.Min(field, node.Snapshot?.Last.Index ?? LogIndex.Zero);
        private set;
    }

    /// <summary>Whether committed entries are held back for a snapshot.</summary>
    public bool IsWaiting => _waitingSince is not null && node.Applying < node.CommitIndex;

    /// <summary>
    /// How much of the snapshot in progress should be written by now, whatever the rate limit says. The pace aims at
    /// finishing it when the log has used three quarters of its share.
    /// </summary>
    public long WantedBytes => !IsWriting ? 0 : (node.BytesSinceSnapshot / Share) switch
    {
        < 0.25 => 0,
        < 0.75 and var used when !IsWaiting => (long)(_expected * (used - 0.25) * 2),
        _ => long.MaxValue,
    };

    double Share => _limit * 3 / 8;

    // A flush of tables on disk has no rate limit, and WriteBuffers makes the machine wait for it.
    bool IsWriting => node.Taking is not null && !node.Options.TablesOnDisk;

    // A snapshot runs the application's code, which may hang. That must not stop the group, so the log grows instead.
    bool HasWaitedTooLong => node.Now.Monotonic - _waitingSince >= 2 * node.Options.ElectionTimeoutMax;

    // Half of the share is free, and the snapshot earns the other half as it advances. So commands slow down evenly,
    // instead of stopping until it ends. A tenth of that half is left for a snapshot that is larger than estimated.
    double Unused
    {
        get
        {
            var done = _written / _expected;
            var earned = done <= 1 ? 0.9 * done : 1 - (0.1 / done);
            return (Share * (1 + earned) / 2) + _excused - node.BytesSinceSnapshot;
        }
    }

    /// <summary>The threshold varies, so that not all nodes take their snapshots at once.</summary>
    public bool IsSnapshotDue => node.BytesSinceSnapshot >= Share * (0.75 + (node.SnapshotShare / 4));

    /// <summary>The part of a log's limit that is left for entries that are not yet applied.</summary>
    public static double UnappliedShare(double limit) => limit / 12;

    /// <summary>How many bytes of the waiting entries the machine may get now. With 0, its wait begins.</summary>
    public long Room()
    {
        if (!IsWriting)
        {
            _waitingSince = null;
            // A batch ends where the next snapshot must begin.
            return node is { Options.TakesSnapshots: true, Taking: null }
                ? (long)Math.Max(1, Share - node.BytesSinceSnapshot)
                : long.MaxValue;
        }

        if (HasWaitedTooLong) return long.MaxValue;
        var room = (long)Math.Max(0, Unused);
        _waitingSince = room > 0 ? null : _waitingSince ?? node.Now.Monotonic;
        return room;
    }

    /// <summary>Counts the entries that were sent to the state machine.</summary>
    public void OnFed(IReadOnlyList<LogEntry> entries)
    {
        var fed = node.BytesFed;
        foreach (var part in entries.Parts())
        {
            if ((fed += part.Size) < _nextMark) continue;
            _marks.Enqueue((part.Last.Index, fed));
            _nextMark = fed + (_limit / 128);
        }

        node.BytesSinceSnapshot += fed - node.BytesFed;
        node.BytesFed = fed;
        while (fed - _marks.Peek().Fed > _limit - UnappliedShare(_limit))
        {
            _marks.Dequeue();
            MustCompactTo = _marks.Peek().Index;
        }
    }

    /// <summary>The state has rarely grown by more than the log since the last snapshot.</summary>
    public void OnSnapshotBegun()
    {
        _expected = Math.Max(1, (node.Snapshot?.Length ?? 0) + node.BytesSinceSnapshot);
        (_written, _excused, _waitingSince) = (0, 0, null);
        node.BytesSinceSnapshot = 0;
    }

    public void OnWritten(long bytes)
    {
        // Otherwise the machine would stall until the snapshot has made up for the time that it hung.
        if (HasWaitedTooLong) (_excused, _waitingSince) = (_excused + Math.Max(0, -Unused), null);
        _written = bytes;
    }
}
