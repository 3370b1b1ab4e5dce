namespace AkkaRaft;

/// <summary>
/// Where a state machine is in its group's history, the same on every node. A history is the log since the bootstrap,
/// the last restore of a backup or the last forced recovery. Log indexes can repeat in a new history. Revisions do not,
/// so they can serve as fencing tokens and versions.
/// </summary>
/// <remarks>
/// A revision is the log index plus an offset, which makes the first revision of a history at least its Unix time in
/// microseconds. So it exceeds the revisions that were lost, unless the wall clock has gone back. Before format 5 the
/// offset is 0.
/// </remarks>
public readonly struct GroupHistory : IPortableData
{
    readonly ulong _id;
    readonly HistoryStart _start;

    internal GroupHistory(ulong id, HistoryStart start, LogIndex index) =>
        (_id, _start, Revision) = (id, start, start.Offset + index.Value);

    /// <summary>The revision of the running command; in a query, that of the last applied entry.</summary>
    public long Revision { get; }

    /// <summary>The first revision of this history.</summary>
    public long FirstRevision => _start.Offset + _start.Index;

    /// <summary>
    /// The <see cref="EntryContext.GroupClock"/> at which this history began; null if the group was never restored or
    /// recovered. What the group had acknowledged before that may be lost.
    /// </summary>
    public TimeSpan? RestoredAt => _start.RestoredAt;

    /// <summary>The position from which change feeds continue with the changes after a revision.</summary>
    /// <returns>Null if the revision is not of this history, or is in the future.</returns>
    public ChangePosition? PositionAfter(long revision) => revision < FirstRevision || revision > Revision
        ? null
        : new ChangePosition(_id, new ActionOrdinal(revision - _start.Offset, int.MaxValue));
}

/// <summary>The first index of a history, its revision offset, and the group clock of the restore, if any.</summary>
internal readonly record struct HistoryStart(long Index, long Offset, TimeSpan? RestoredAt);
