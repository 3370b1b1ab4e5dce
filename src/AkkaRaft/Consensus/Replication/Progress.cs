namespace AkkaRaft.Consensus;

/// <summary>How a leader currently replicates to one peer.</summary>
internal enum ProgressState
{
    /// <summary>The leader searches for the last common entry, with one append at a time.</summary>
    Probe,

    /// <summary>The leader sends one append after the other without waiting for answers.</summary>
    Replicate,

    /// <summary>The peer needs compacted entries, and gets only heartbeats until it has a snapshot.</summary>
    Snapshot,
}

/// <summary>
/// What a leader knows of one peer in one term (Raft figure 2). Messages may be delayed, duplicated or lost, so only
/// <see cref="Next"/> ever decreases, and never to or below <see cref="Match"/> (B35), unless the peer reports a loss.
/// </summary>
internal sealed class Progress
{
    readonly Inflights _inflights;

    public Progress(NodeId node, LogIndex next, TimeSpan now, CoreOptions options)
    {
        Node = node;
        Next = next;
        LastContact = now;
        _inflights = new Inflights(options.MaxInflightAppends, options.MaxInflightBytes);
    }

    public NodeId Node { get; }

    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>Up to here the peer's durable log equals the leader's: commits are counted by this.</summary>
    public LogIndex Match { get; private set; }

    public LogIndex Next { get; private set; }

    /// <summary>Up to here the peer's state machine had applied the log, by its last reply.</summary>
    public LogIndex Applied { get; set; }

    /// <summary>The peer's last answer; before the first, when this leadership or its membership began.</summary>
    public TimeSpan LastContact { get; private set; }

    /// <summary>When an idle (quiescent) leader last got any other message from it.</summary>
    public TimeSpan ActiveAt { get; set; }

    /// <summary>The last moment at which the peer surely followed this leader.</summary>
    public TimeSpan FollowedAt { get; private set; }

    public bool HasAnswered { get; private set; }

    public long AckedRound { get; private set; }

    /// <summary>When it first answered <see cref="AckedRound"/>.</summary>
    public TimeSpan AckedAt { get; private set; }

    /// <summary>Whether it has asked for a read index, and has had no heartbeat since.</summary>
    public bool AwaitsHeartbeat { get; set; }

    /// <summary>The first round whose answers count. Older ones are from a former node of this id (B93).</summary>
    public long FirstRound { get; set; }

    /// <summary>The same for snapshot transfers.</summary>
    public long FirstTransfer { get; set; }

    public int Priority { get; set; } = ElectionPriority.Default;

    /// <inheritdoc cref="AppendEntries.Rank" />
    public int Rank { get; set; }

    /// <summary>Whether the peer last reported lost entries (<see cref="Repairing"/>).</summary>
    public bool IsRepairing { get; set; }

    /// <summary>The health of the peer's state machine, by its last reply.</summary>
    public RaftMachineCondition Machine { get; set; }

    /// <summary>Whether the peer last reported that it takes no entries (<see cref="ApplyBacklog"/>).</summary>
    public bool IsFull { get; set; }

    /// <summary>The answer to the last repair that the peer reported.</summary>
    public RepairAnswer? Repair { get; private set; }

    public RepairAnswer? RepairToTell => IsRepairing ? Repair : null;

    public bool ProbeSent { get; private set; }

    /// <summary>The index of the configuration that removes the peer; null for a member.</summary>
    public LogIndex? Leaves { get; private set; }

    /// <summary>When the leader learned that the removal is committed.</summary>
    public TimeSpan? LeaveSince { get; private set; }

    /// <summary>A peer that has answered this round knows of its removal.</summary>
    public long LeaveRound { get; private set; }

    public int InflightAppends => _inflights.Count;

    public int InflightBytes => _inflights.Bytes;

    public bool MaySend => !IsFull && State switch
    {
        ProgressState.Probe => !ProbeSent,
        ProgressState.Replicate => !_inflights.IsFull,
        _ => false,
    };

    public void Heard(TimeSpan now) => (LastContact, HasAnswered) = (now, true);

    /// <summary>The heartbeat that the peer's process sends for all its idle groups lists the peer.</summary>
    public void HeardBy(TimeSpan at)
    {
        if (at > LastContact) LastContact = at;
    }

    public void Followed(TimeSpan at)
    {
        if (at > FollowedAt) FollowedAt = at;
    }

    public void LeavesAt(LogIndex index) => Leaves = index;

    public void LeaveIsCommitted(TimeSpan now, long nextRound)
    {
        if (LeaveSince is null) (LeaveSince, LeaveRound) = (now, nextRound);
    }

    public void Answered(TimeSpan now, long round)
    {
        Heard(now);
        if (round > AckedRound) (AckedRound, AckedAt) = (round, now);
    }

    /// <summary>The peer has lost entries: nothing is known of its log, and earlier replies do not count.</summary>
    public void Reset(RepairAnswer repair, long firstRound, long firstTransfer)
    {
        (Repair, FirstRound, FirstTransfer) = (repair, firstRound, firstTransfer);
        (Match, Next) = (LogIndex.Zero, repair.Last.Index.Next);
        FollowsSnapshot = false;
        Become(ProgressState.Probe);
    }

    public void Sent(LogIndex last, int entries, int bytes)
    {
        if (State == ProgressState.Probe) ProbeSent = true;
        else if (entries > 0)
        {
            _inflights.Add(last, bytes);
            Next = last.Next;
        }
    }

    /// <summary>
    /// The peer's log equals ours up to <paramref name="verified"/>, durably up to <paramref name="match"/>.
    /// </summary>
    /// <returns>Whether <see cref="Match"/> rose.</returns>
    public bool Accepted(LogIndex match, LogIndex verified)
    {
        var rose = match > Match;
        Match = LogIndex.Max(Match, match);
        Next = LogIndex.Max(Next, LogIndex.Max(Match, verified).Next);
        _inflights.FreeUpTo(Match);
        if (State == ProgressState.Snapshot && Next > PendingSnapshot)
        {
            Become(ProgressState.Replicate);
            FollowsSnapshot = true;
        }
        else if (State == ProgressState.Probe)
        {
            Become(ProgressState.Replicate);
        }

        return rose;
    }

    /// <summary>
    /// The peer lacks <paramref name="rejected"/>; the logs agree nowhere above <paramref name="hint"/>.
    /// </summary>
    /// <returns>False for a stale reply.</returns>
    public bool Rejected(LogIndex rejected, LogIndex hint)
    {
        if (rejected <= Match) return false;
        if (State == ProgressState.Snapshot) return false;
        if (State == ProgressState.Probe && rejected != Next.Previous) return false;
        Become(ProgressState.Probe);
        Next = LogIndex.Max(Match.Next, LogIndex.Min(rejected, hint.Next));
        return true;
    }

    /// <summary>The <see cref="ProgressState.Snapshot"/> state ends when the peer has everything up to here.</summary>
    public LogIndex PendingSnapshot { get; private set; }

    public OutgoingSnapshot? Transfer { get; private set; }

    /// <summary>
    /// The peer has a snapshot, but not yet the log behind it: without that it would need another one.
    /// </summary>
    public bool FollowsSnapshot { get; private set; }

    /// <summary>The peer has caught up, or has taken too long: the log is no longer retained for it.</summary>
    public void StopRetainingLog() => FollowsSnapshot = false;

    /// <summary>Enters the snapshot state. Without a <paramref name="transfer"/> the peer waits for one.</summary>
    public void NeedsSnapshot(LogIndex compacted, OutgoingSnapshot? transfer)
    {
        Become(ProgressState.Snapshot);
        FollowsSnapshot = false;
        PendingSnapshot = compacted;
        Transfer = transfer;
    }

    /// <summary>The peer still needs a snapshot, and gets the newest one when it is heard again.</summary>
    public void GiveUpTransfer() => Transfer = null;

    void Become(ProgressState state)
    {
        State = state;
        Transfer = null;
        ProbeSent = false;
        _inflights.Reset();
    }
}
