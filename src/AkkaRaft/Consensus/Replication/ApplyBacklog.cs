namespace AkkaRaft.Consensus;

/// <summary>
/// The bytes of the entries that a follower has received and not yet applied. They are in memory and cannot be
/// compacted, so a follower whose state machine lags must apply backpressure to its leader.
/// </summary>
internal sealed class ApplyBacklog
{
    /// <summary>A recovered log is measured by samples, since most of its entries are not decoded yet.</summary>
    const int SampleEvery = 256;

    // Truncated entries count until their indexes are applied.
    readonly Queue<(LogIndex Last, long Bytes)> _appends = [];
    long _bytes;

    public ApplyBacklog(RaftLog recovered, LogIndex applied)
    {
        for (var index = applied + SampleEvery; index <= recovered.Last.Index; index += SampleEvery)
            Add(index, (long)SampleEvery * recovered[index].Size);
    }

    /// <summary>
    /// Whether a follower takes no more entries. That must never block what would shrink the backlog. So it needs
    /// committed entries that the machine has yet to apply, or to replay. And a new leader that knows less of the
    /// commit index gets its first entry through: the machine may wait for that leader to log that a command's handler
    /// has failed.
    /// </summary>
    public static bool IsFull(NodeState node) =>
        node.Backlog._bytes > (node.Buffers.AreFull ? node.Options.SnapshotBytes : node.Options.MaxUnappliedBytes)
        && (node.Applied < node.CommitIndex || node.Machine == RaftMachineCondition.InDoubt)
        && node.LeaderCommit >= node.CommitIndex;

    public void Add(IReadOnlyList<LogEntry> entries) => Add(entries[^1].Index, entries.Size());

    public void Release(LogIndex upTo)
    {
        while (_appends.TryPeek(out var oldest) && oldest.Last <= upTo) _bytes -= _appends.Dequeue().Bytes;
    }

    void Add(LogIndex last, long bytes)
    {
        _appends.Enqueue((last, bytes));
        _bytes += bytes;
    }
}
