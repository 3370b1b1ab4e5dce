namespace AkkaRaft.Consensus;

/// <summary>The follower's side of InstallSnapshot (Raft 7).</summary>
internal static class SnapshotReceiving
{
    public static void OnInstallSnapshot(NodeState node, InstallSnapshot request, Effects effects)
    {
        if (request.Term < node.Term)
        {
            effects.Send(request.From,
                new InstallSnapshotReply(node.Self, node.Term, request.Transfer, InstallOutcome.StaleTerm, 0,
                    LogIndex.Zero));
            return;
        }

        FollowerReplication.HearLeader(node, request, effects);
        // A late chunk of a transfer that the leader has given up must not end the current transfer. The leader would
        // start another one, which the late chunks of the current transfer would end in turn.
        if (node.Incoming is { } current && request.Transfer.IsReplacedBy(current.Transfer)) return;
        if (HasAll(node, request.Snapshot))
        {
            // An older snapshot never replaces newer state; the leader learns that nothing is missing (B54).
            Abandon(node, effects);
            Installed(node, request.From, request.Transfer, effects);
            return;
        }

        if (node.Incoming is not { } incoming || incoming.Transfer != request.Transfer)
        {
            if (request.Offset != 0 || request.Bytes.IsEmpty)
            {
                // the rest of a transfer that is forgotten here
                Tell(node, request.From, request.Transfer, InstallOutcome.Gap, 0, effects);
                return;
            }

            incoming = Begin(node, request, effects);
        }

        Take(node, incoming, request, effects);
    }

    public static void OnStored(NodeState node, SnapshotChunkStored stored, Effects effects)
    {
        if (node.Incoming is not { } incoming || incoming.Transfer != stored.Transfer) return;
        incoming.Stored = Math.Max(incoming.Stored, stored.UpTo);
        Tell(node, incoming.From, incoming.Transfer, InstallOutcome.Receiving, incoming.Stored, effects);
    }

    /// <summary>Discards the received chunks. The leader's next chunk restarts the transfer.</summary>
    public static void OnNotReceived(NodeState node, SnapshotNotReceived failed, Effects effects)
    {
        if (node.Incoming?.Transfer == failed.Transfer) Forget(node, effects);
    }

    /// <summary>
    /// The state machine gets the snapshot again when it is durable: if it fails then, the node stops and keeps it.
    /// </summary>
    public static void OnRenewed(NodeState node, MachineRenewed renewed, Effects effects)
    {
        if (node.Incoming is not { FeedsMachine: true } incoming || incoming.Transfer != renewed.Transfer) return;
        incoming.FeedsMachine = false;
        ContinueWithout(node, effects);
    }

    /// <summary>
    /// A complete snapshot holds only committed entries, whoever leads by now. So it is installed if it covers more
    /// than is known to be committed here: the next start would find it in the store.
    /// </summary>
    public static void OnReceived(NodeState node, SnapshotReceived received, Effects effects)
    {
        var incoming = node.Incoming is { } coming && coming.Transfer == received.Transfer ? coming : null;
        if (incoming is not null) node.Incoming = null;
        if (!HasAll(node, received.Snapshot))
        {
            StopFeeding(node, effects);
            Install(node, received.Snapshot, incoming is { FeedsMachine: true }, effects);
        }

        if (incoming is not null && node.Leader == incoming.From)
            Installed(node, incoming.From, received.Transfer, effects);
    }

    public static void OnRestored(NodeState node, MachineRestored restored, Effects effects)
    {
        Invariant.Holds(node.IsRestoring && restored.Index <= node.Applying);
        if (restored.Index < node.Applying) return;   // it is restoring a newer snapshot already
        node.IsRestoring = false;
        node.Applied = restored.Index;
        MachineFeed.Feed(node, effects);
        ReadAnswers.Give(node, effects);
    }

    /// <summary>The log may have overtaken the snapshot that is being sent.</summary>
    public static void OnCommitted(NodeState node, Effects effects)
    {
        if (node.Incoming is { } incoming && HasAll(node, incoming.Snapshot)) Abandon(node, effects);
    }

    /// <summary>Drops the incoming snapshot: the leader is silent or deposed, or it is no longer needed.</summary>
    public static void Abandon(NodeState node, Effects effects)
    {
        if (node.Incoming is not { } incoming) return;
        effects.Add(new AbandonReceiving(incoming.Transfer));
        Forget(node, effects);
    }

    static IncomingSnapshot Begin(NodeState node, InstallSnapshot request, Effects effects)
    {
        StopFeeding(node, effects);
        // A machine that has state keeps it until the snapshot is durable, in case the transfer fails. Tables on disk
        // are read from the stored snapshot.
        var isEmpty = node.Applying == LogIndex.Zero && !node.IsRestoring && !node.Options.TablesOnDisk;
        node.Incoming = new IncomingSnapshot(request.From, request.Transfer, request.Snapshot)
            { FeedsMachine = isEmpty };
        effects.Add(new BeginReceiving(request.Transfer, request.Snapshot)
            { FeedsMachine = isEmpty, ReportEvery = Math.Max(1, request.ReportEvery) });
        return node.Incoming;
    }

    /// <returns>Whether the machine had begun to restore the snapshot.</returns>
    static bool StopFeeding(NodeState node, Effects effects)
    {
        if (node.Incoming is not { FeedsMachine: true } incoming) return false;
        incoming.FeedsMachine = false;
        effects.Add(RenewMachine.Instance);
        return true;
    }

    static void Forget(NodeState node, Effects effects)
    {
        var wasFed = StopFeeding(node, effects);
        node.Incoming = null;
        if (wasFed) ContinueWithout(node, effects);
    }

    // Continues without the snapshot: the log may have the same entries.
    static void ContinueWithout(NodeState node, Effects effects)
    {
        MachineFeed.Feed(node, effects);
        ReadAnswers.Give(node, effects);
    }

    static void Take(NodeState node, IncomingSnapshot incoming, InstallSnapshot request, Effects effects)
    {
        if (!request.Bytes.IsEmpty && request.Offset == incoming.Next)
        {
            incoming.Next += request.Bytes.Length;
            incoming.IsGapReported = false;
            Invariant.Holds(incoming.Next <= incoming.Snapshot.Length);
            effects.Add(new StoreSnapshotChunk(incoming.Transfer, request.Offset, request.Bytes));
        }
        else if (request.Offset > incoming.Next)
        {
            // Report a gap only once: otherwise each chunk after the missing one would trigger a retransmission.
            if (!incoming.IsGapReported)
                Tell(node, request.From, incoming.Transfer, InstallOutcome.Gap, incoming.Next, effects);
            incoming.IsGapReported = true;
        }
        else
        {
            Tell(node, request.From, incoming.Transfer, InstallOutcome.Receiving, incoming.Stored, effects);
        }
    }

    static bool HasAll(NodeState node, StoredSnapshot snapshot) => snapshot.Last.Index <= node.CommitIndex;

    static void Install(NodeState node, StoredSnapshot snapshot, bool isTakenIn, Effects effects)
    {
        node.Snapshot = snapshot;
        node.ReplaceSnapshotAt = null;
        var restart = node.Log.Install(snapshot.Last);
        SnapshotTaking.Retain(node, effects);
        if (restart is null && !isTakenIn)
        {
            // The log has all of it, and is kept. A leader commits by its own no-op; other nodes know now that this
            // much is committed.
            if (node.Role != RaftRole.Leader) Commitment.RaiseTo(node, snapshot.Last.Index, effects);
            SnapshotTaking.Compact(node, effects);
            return;
        }

        Invariant.Holds(node.Role != RaftRole.Leader);   // a leader's log holds every committed entry (Raft 5.4)
        node.IsRestoring = true;
        node.Applying = snapshot.Last.Index;
        node.LastSnapshotTry = snapshot.Last.Index;
        node.BytesSinceSnapshot = 0;
        node.Buffers.OnRestoring();
        node.Backlog.Release(snapshot.Last.Index);
        if (restart is null)
        {
            Commitment.RaiseTo(node, snapshot.Last.Index, effects);
        }
        else
        {
            node.Configurations.Restart(snapshot.Last.Index, snapshot.Meta.Configuration);
            effects.Add(restart);
            effects.Add(new CompactLog(snapshot.Last));
            node.CommitIndex = snapshot.Last.Index;
        }

        effects.Add(new RestoreMachine(snapshot) { HasBegun = isTakenIn });
    }

    // What is committed and durable here equals every later leader's log (Raft 5.4).
    static void Installed(NodeState node, NodeId leader, TransferId transfer, Effects effects) =>
        effects.Send(leader, new InstallSnapshotReply(
        node.Self, node.Term, transfer, InstallOutcome.Installed, 0, LogIndex.Min(node.CommitIndex, node.Log.Durable)));

    static void Tell(NodeState node, NodeId leader, TransferId transfer, InstallOutcome outcome, long next,
        Effects effects) =>
        effects.Send(leader, new InstallSnapshotReply(node.Self, node.Term, transfer, outcome, next, LogIndex.Zero));
}
