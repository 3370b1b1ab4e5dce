using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// After a forced recovery from quorum loss, older timers and outbox messages are paused ("held"): none fires or is
/// delivered until an operator resumes it.
/// </summary>
internal sealed class HeldAfterRecovery(CommittedLog committed) : ClusterInvariant
{
    LogIndex _seen;
    ulong _epoch;
    LogIndex _timersHeldBefore;
    LogIndex _outboxHeldBefore;

    public override string Name => "Held After Recovery";

    public override string Section => "docs/restore.md";

    public override void OnAttempt(NodeView node, string id, object message, ClusterView cluster)
    {
        Follow(node);
        Holds(ChangePosition.Parse(id).Index >= _outboxHeldBefore.Value, cluster,
            $"{node} delivers {id}, which is from before the recovery at index {_outboxHeldBefore}");
    }

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is not AppendToLog append || node.State?.Role != RaftRole.Leader) return;
        foreach (var entry in append.Entries)
        {
            if (cluster.Transactions.NoteOf(entry) is not TimerFired fired) continue;
            Follow(node);
            Holds(fired.SetAt >= _timersHeldBefore || !IsEverHeld(node, fired), cluster,
                $"{node} fires the timer {fired.Name}, which is from before the recovery at index {_timersHeldBefore}");
        }
    }

    static bool IsEverHeld(NodeView node, TimerFired fired) =>
        node.Actions()?.Timers.All.Find(Encoding.UTF8.GetBytes(fired.Name)) is { Exists: true } row
        && ActionRows.TimerIn(row) is { IsNeverHeld: false } timer && timer.SetAt == fired.SetAt.Value;

    void Follow(NodeView node)
    {
        committed.Follow(node);
        while (_seen < committed.Last)
        {
            switch (committed[_seen = _seen.Next].Entry)
            {
                case ConfigurationEntry { Configuration.RecoveryEpoch: var epoch }
                    when epoch != _epoch && Configuration.IsRecovery(epoch):
                    (_epoch, _timersHeldBefore, _outboxHeldBefore) = (epoch, _seen, _seen);
                    break;
                case NoteEntry { Note: ActionOrder { OfOutbox: var ofOutbox } }:
                    (ofOutbox ? ref _outboxHeldBefore : ref _timersHeldBefore) = LogIndex.Zero;
                    break;
            }
        }
    }
}
