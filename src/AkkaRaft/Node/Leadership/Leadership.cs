using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// The duties of a leader. It is created when the leader has applied its first entry, and discarded when the node steps
/// down. So a duty starts afresh in each term, and never asks whether its node leads.
/// </summary>
/// <remarks>
/// A duty proposes its entries through <see cref="LeaderWrites"/>. Any step of the core may end the leadership, so
/// <see cref="End"/> may run in the middle of a duty's own call. From then on, its proposals are refused.
/// </remarks>
internal sealed class Leadership(LeaderWrites writes, LeaderMigration migration, GroupUpgrades upgrades,
    LeaderActions actions, ActionRequests actionRequests, StateChecks checks, IndexUpkeep indexes,
    RestoreWaitWatch restoreWait, LeaderProjection[] projections)
{
    public LeaderWrites Writes => writes;

    public LeaderMigration Migration => migration;

    public LeaderActions Actions => actions;

    public ActionRequests ActionRequests => actionRequests;

    public StateChecks Checks => checks;

    /// <summary>Lets each duty propose what has become due. It runs in every turn.</summary>
    public void AdvanceDuties()
    {
        // First, because no agreement may come between a migration's steps and its end.
        migration.Advance();
        // A timer may write a new table before the next tick.
        upgrades.RecordNewKeys();
        checks.Advance();
        actions.Advance();
        indexes.Advance();
        foreach (var projection in projections) projection.Advance();
        restoreWait.Advance();
    }

    /// <summary>Moves the waiting proposals, of clients and of the duties, toward the log.</summary>
    public void AdvanceWrites()
    {
        if (!migration.BlocksBatches) writes.Advance();
    }

    /// <summary>Takes over the commands that clients have sent since the last flush.</summary>
    public void FlushWrites()
    {
        // A command may be of a type that all members have just gained, so the agreement on it goes first.
        upgrades.Agree();
        writes.Flush();
    }

    public void OnApplied(EntriesApplied applied)
    {
        // A deterministic path would put commands into a log that holds only transactions.
        Invariant.Holds(!applied.IsTransactional || writes.AreEvaluated);
        actionRequests.OnApplied(applied);
        actions.OnApplied();
    }

    public void OnTick()
    {
        writes.Evaluated.OnTick();
        upgrades.Agree();
        checks.OnTick();
        actions.OnTick();
        indexes.OnTick();
        foreach (var projection in projections) projection.OnTick();
    }

    /// <summary>Cancels what runs, and answers what waits. Appended entries may still be committed.</summary>
    public void End()
    {
        migration.End();
        checks.End();
        actions.End();
        actionRequests.End();
        indexes.End();
        foreach (var projection in projections) projection.End();
        restoreWait.End();
        writes.End();
    }

    public RaftStatus AddTo(RaftStatus status) => writes.Evaluated.AddTo(indexes.AddTo(upgrades.AddTo(status)));
}
