using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// What a node does after it has handled a message. Start at <see cref="Finish"/>. All work that one event makes
/// possible happens in the same turn, because in an idle group the next message may come a second later.
/// </summary>
internal sealed class NodeTurn(NodeContext context, NodeParts parts)
{
    readonly ActiveNode _node = parts.Node;

    bool IsMigrating => parts.Leadership?.Migration.IsUnderWay == true;

    /// <summary>Runs after each message and each tick, so each call must be cheap when there is no work.</summary>
    public void Finish()
    {
        // Safety: no output may leave a suspect state, so the core must know the condition before any is released.
        // A failure that other replicas do not confirm is what puts the state in doubt.
        parts.Deterministic.ConfirmFailures();
        parts.Health.Update();

        ReleaseMachineOutput();
        AdvanceReplica();
        AdvanceLeadership();
        AnswerClients();
    }

    /// <summary>
    /// Passes on the requests that were admitted since the last flush, together. Reads go to the core. The commands of
    /// a transactional group only become ready, and go to the machine in <see cref="Leadership.AdvanceWrites"/>.
    /// </summary>
    public void Flush()
    {
        parts.Clients.OnFlush();
        if (AreRequestsHeld()) return;

        // Taken first: a read that a step below puts back waits for the next leader.
        var reads = parts.Reads.TakeBatch();
        if (parts.Leadership is not { } leadership) parts.Writes.RefuseBuffered();
        else if (parts.Writes.NextBatchCount > 0) leadership.FlushWrites();
        foreach (var read in reads) _node.Step(read);
    }

    /// <summary>The work that time alone makes due. A quiescent node gets about one tick per second.</summary>
    public void Tick()
    {
        _node.Step(Consensus.Tick.Instance);
        parts.Telemetry.OnTick();
        parts.Resources.Measure();

        parts.Quiescence.OnTick();
        parts.AutoJoin.OnTick();
        parts.PeerTraffic.OnTick();
        parts.CutOffWatch.OnTick();
        parts.Membership.OnTick();
        parts.Clocks.OnTick();

        parts.Storage.OnTick();
        parts.Snapshots.OnTick();
        parts.ExtraSnapshots.OnTick();
        parts.Resync.OnTick();
        parts.Backups.OnTick();
        parts.Deterministic.OnTick();
        parts.CheckSchedule.OnTick();
        parts.FeedReaders.OnTick();
        parts.Indexes.OnTick();
        parts.UnreadableRows.OnTick();
        parts.Standby.OnTick();
        parts.Builds.OnTick();
        parts.Stalls.OnTick();
        parts.Health.OnTick();

        parts.Writes.OnTick();
        parts.Reads.OnTick();
        parts.Watches.OnTick();
        parts.DirectQueries.OnTick();
        parts.LargeRequests.OnTick();

        parts.Leadership?.OnTick();
        parts.Placement.OnTick(IsMigrating);
    }

    /// <summary>The state machine has replaced its state by a leader's snapshot.</summary>
    public void OnRestored(SnapshotRestored restored)
    {
        parts.Output.OnRestored(restored);
        parts.Agreement.Adopt(restored.Agreed, restored.IsTransactional);
        parts.UnreadableRows.OnRestored();
        parts.Watches.OnRestored(restored.Last.Index);
        parts.Divergence.Adopt(restored.Check);
        parts.Deterministic.OnRestored(restored);
        context.Projections.Stored = restored.Projections;
        AdoptActions(restored.Actions);
        // Last, because it steps the core, which may then apply further entries.
        parts.Snapshots.OnRestored(restored);
    }

    void ReleaseMachineOutput()
    {
        while (parts.Output.TakeNext() is { } output)
        {
            if (output is QueriesAnswered answered)
            {
                parts.Reads.OnAnswered(answered);
                continue;
            }

            OnApplied((EntriesApplied)output);
            // Safety: the batch may have revealed that replicas differ.
            parts.Health.Update();
        }
    }

    void OnApplied(EntriesApplied applied)
    {
        // The core's step may end the leadership, and each write that is unanswered by then has an unknown outcome.
        parts.Writes.OnApplied(applied);
        // The effects of that step may depend on the agreement.
        parts.Agreement.Adopt(applied.Agreed, applied.IsTransactional);
        parts.Apply.ReportToCore(applied);

        // From here on, the core has the new applied index.
        parts.Keys.OnApplied(applied.Keys);
        // Under load the tables can grow by much between two ticks.
        parts.Resources.Measure();
        parts.Stalls.OnApplied(applied);
        parts.CheckSchedule.OnApplied(applied);
        parts.Divergence.Adopt(applied.Check);
        parts.Digests.OnApplied(applied);
        parts.Deterministic.OnApplied(applied);
        parts.ExtraSnapshots.OnApplied(applied);
        parts.Watches.OnApplied(applied);
        context.Projections.Stored = applied.Projections;
        AdoptActions(applied.Actions);

        if (parts.Leadership is { } leadership) leadership.OnApplied(applied);
        else if (_node.HasAppliedFirstEntry) parts.BeginLeadership();
    }

    void AdoptActions(ActionView view)
    {
        if (ReferenceEquals(context.Machine.Actions, view)) return;
        context.Machine.Actions = view;
        parts.FeedReaders.OnChanged();
    }

    /// <summary>The work of every role.</summary>
    void AdvanceReplica()
    {
        parts.Deterministic.Advance(isTransferring: parts.Transfers.HoldsRequests);
        parts.Backups.RequestSnapshots();
        parts.Archive.Advance();
        parts.Indexes.ShareClockSkew();
        parts.Clocks.AskWhileTimeIsUnknown();
        parts.LeaderWatch.FollowLeader();
        parts.Transfers.StopIfHandedOver();
    }

    void AdvanceLeadership()
    {
        parts.Writes.RefuseLate();
        if (parts.Leadership is { } leadership)
        {
            leadership.AdvanceDuties();
        }
        else
        {
            parts.SurvivedAttempts.ReportToLeader();
            parts.Indexes.Refresh(IndexReports.NoLeadership);
        }

        // After the duties: the peers must learn that a migration has begun before one of its steps ends this process.
        parts.Standby.Advance(IsMigrating);
        // Before the next batch, which a transfer would only discard.
        parts.Placement.Advance(IsMigrating);
        // Last, so that the batch takes what the duties have proposed.
        parts.Leadership?.AdvanceWrites();
    }

    void AnswerClients()
    {
        parts.Reads.Advance();
        ScheduleFlush();
        parts.Clients.SendReplies();
        parts.Watches.SendNotices();
        if (parts.Reads.ResumeDelayed()) ScheduleFlush();
    }

    void ScheduleFlush()
    {
        if (parts.Clients.NeedsFlush && !AreRequestsHeld()) parts.Clients.ScheduleFlush();
    }

    /// <summary>Whether admitted requests stay in their queue, because this or another node will serve soon.</summary>
    bool AreRequestsHeld()
    {
        if (parts.Transfers.HoldsRequests) return true;
        if (_node.State.Role != RaftRole.Leader) return false;
        // A new leader knows the group's state and its agreement only once it has applied its first entry.
        if (parts.Leadership is null || IsMigrating) return true;
        if (!_node.Condition.IsStandby) return false;
        return !parts.Standby.IsStuck || parts.Placement.HasSuccessorOfStandby;
    }
}
