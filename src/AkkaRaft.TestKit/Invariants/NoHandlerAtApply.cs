namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// After the entry that makes a group transactional, no handler runs when an entry is applied. Its log then holds
/// transactions that a leader has evaluated for their index, and no commands. Before that entry it holds none.
/// </summary>
internal sealed class NoHandlerAtApply(CommittedLog committed) : ClusterInvariant
{
    LogIndex _seen;
    LogIndex? _since;

    public override string Name => "No Handler At Apply";

    public override string Section => "not in the paper";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_seen < committed.Last)
        {
            var entry = committed[_seen = _seen.Next].Entry;
            if (entry is NoOpEntry { IsTransactional: true } or AgreementEntry { Gained.IsTransactional: true })
                _since ??= entry.Index;
            if (entry is CommandEntry { Command.Manifest: StateMachine.MigrationPieces.Name }) continue;
            if (entry is CommandEntry { IsTransaction: true })
            {
                Holds(_since is not null, cluster, $"entry {entry.Id} is a transaction in a deterministic group");
                Holds(cluster.Transactions.Find(entry) is not null, cluster,
                    $"entry {entry.Id} is a transaction that no leader has evaluated for that index and term");
            }
            else if (entry is CommandEntry or NoteEntry { Note: TimerFired or DeliveryEnded })
            {
                Holds(_since is null, cluster,
                    $"entry {entry.Id} needs a handler, and the group is transactional since index {_since}");
            }
        }
    }

    public override void OnHandlerRuns(NodeView node, CommandEntry entry, ClusterView cluster)
    {
        OnStep(node, cluster);
        Holds(!(entry.Index > _since), cluster, $"the machine of {node} runs a handler to apply entry {entry.Id}, and "
            + $"the group is transactional since index {_since}");
    }
}
