namespace AkkaRaft.Consensus;

/// <summary>Handles ticks: the election timeout, heartbeats, and a leader's reasons to step down.</summary>
internal static class Timeouts
{
    public static void OnTick(NodeState node, Effects effects)
    {
        var (now, before) = (node.Now.Monotonic, node.LastTick);
        var late = IsLate(node);
        if (late) node.Pauses.Note(before, now);
        // The process was paused (GC, VM), so the silence is not the leader's fault (B91). Several late ticks in a row
        // mean a slow machine, which must be able to campaign too: their time counts in full.
        if (late && !node.LastTickWasLate) node.ElectionDeadline += now - Max(before, node.ElectionTimerStarted);
        node.LastTick = now;
        node.LastTickWasLate = late;

        if (node.Role == RaftRole.Leader)
        {
            LeaderFitness.OnTick(node, node.Leadership!);
            CheckQuorum(node, before, effects);
            if (node.Role == RaftRole.Leader) CheckJournal(node, effects);
            if (node.Role == RaftRole.Leader) LeadershipTransfer.OnTick(node, effects);
            if (node.Role == RaftRole.Leader) SnapshotSending.OnTick(node, effects);
            if (node.Role == RaftRole.Leader) RemovedMembers.OnTick(node, node.Leadership!, effects);
            if (node.Role == RaftRole.Leader) Membership.Advance(node, effects);
            if (node.Role == RaftRole.Leader) GroupClock.OnTick(node, effects);
            if (node.Role == RaftRole.Leader && now >= node.Leadership!.NextHeartbeat)
                LeaderReplication.SendHeartbeats(node, effects);
            if (node.Role == RaftRole.Leader) ReadRounds.OnTick(node, effects);
        }
        else if (HeardAllUntil(node, before) >= node.ElectionDeadline)
        {
            Election.OnElectionTimeout(node, effects);
        }

        EarlyElection.OnTick(node, effects);
        SnapshotTaking.TakeIfDue(node, effects);
        ReadAnswers.OnTick(node, effects);
        if (node.Budget.IsWaiting) MachineFeed.Feed(node, effects);
    }

    /// <summary>
    /// After a process pause, a leader checks its quorum before it handles an input: replies that waited in the mailbox
    /// would look fresh (B91).
    /// </summary>
    public static void OnInput(NodeState node, Effects effects)
    {
        if (!IsLate(node)) return;
        node.Pauses.Note(node.LastTick, node.Now.Monotonic);
        if (node.Role == RaftRole.Leader) CheckQuorum(node, node.LastTick, effects);
    }

    static bool IsLate(NodeState node) => node.Now.Monotonic - node.LastTick > node.Options.PauseThreshold;

    /// <summary>Silence counts up to here: later messages may wait in the mailbox behind a late tick (B91).</summary>
    static TimeSpan HeardAllUntil(NodeState node, TimeSpan lastTick) =>
        Min(node.Now.Monotonic, lastTick + node.Options.LongestTickInterval);

    /// <summary>
    /// A leader that has not heard a majority for an election timeout steps down (thesis 6.2). After a pause in which
    /// others may have been elected it does not wait for its mailbox (B91).
    /// </summary>
    static void CheckQuorum(NodeState node, TimeSpan lastTick, Effects effects)
    {
        var now = node.Now.Monotonic;
        var until = now - lastTick < node.Options.ElectionTimeoutMin ? HeardAllUntil(node, lastTick) : now;
        var heard = MajorityHeard(node);
        if (until - heard <= node.Options.ElectionTimeoutMax) return;
        RoleChanges.BecomeFollower(node, node.Term,
            $"no majority has answered for {(now - heard).TotalMilliseconds:0} ms", effects);
    }

    public static TimeSpan MajorityHeard(NodeState node)
    {
        var (leader, now) = (node.Leadership!, node.Now.Monotonic);
        return node.Quorum.ReachedByMajority(
            voter => leader.Of(node, voter, now, peer => peer.LastContact, TimeSpan.Zero), now);
    }

    /// <summary>
    /// A leader whose log journal hangs steps down: no write would ever complete, but its heartbeats would prevent an
    /// election (B90). It does not campaign while the write hangs. Its term and vote are durable already.
    /// </summary>
    static void CheckJournal(NodeState node, Effects effects)
    {
        var stalled = node.Now.Monotonic - node.Leadership!.LastWriteProgress;
        if (!node.Log.IsWriting || stalled <= node.Options.ElectionTimeoutMax) return;
        RoleChanges.BecomeFollower(node, node.Term,
            $"its own journal has confirmed nothing for {stalled.TotalMilliseconds:0} ms", effects);
    }

    static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
