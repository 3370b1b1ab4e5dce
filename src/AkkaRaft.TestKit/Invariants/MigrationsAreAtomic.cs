using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// From format 7 on, a transactional group raises its version only after a leader of the same term has evaluated the
/// steps, with no other transaction in between. Each replica then has exactly the rows that the steps left on that
/// leader. <see cref="ResultsAreKept"/> and <see cref="EvaluationChangesNothing"/> show that no row changes earlier.
/// </summary>
internal sealed class MigrationsAreAtomic(CommittedLog committed) : ClusterInvariant
{
    readonly Dictionary<EntryId, ulong?> _rowsAtAgreement = [];
    LogIndex _seen;
    LogIndex _lastTransaction;
    bool _isTransactional;
    int _version = 1;

    public override string Name => "Migrations Are Atomic";

    public override string Section => "docs/upgrades.md";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_seen < committed.Last)
        {
            var entry = committed[_seen = _seen.Next].Entry;
            if (entry is CommandEntry { Command.Manifest: not MigrationPieces.Name }) _lastTransaction = _seen;
            if (entry is AgreementEntry { Gained.Version: var version } && version > _version)
            {
                _version = version;
                if (_isTransactional) OnRaised(entry.Id, cluster);
            }

            _isTransactional |= entry
                is NoOpEntry { IsTransactional: true } or AgreementEntry { Gained.IsTransactional: true };
        }
    }

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        if (entry is not AgreementEntry) return;
        OnStep(node, cluster);
        if (_rowsAtAgreement.GetValueOrDefault(entry.Id) is not { } expected
            || node.Rows(new HashSet<ulong>()) is not { } rows) return;
        Holds(rows == expected, cluster,
            $"{node} has applied the agreement {entry.Id}, and does not have the rows that the leader's steps left");
    }

    void OnRaised(EntryId agreement, ClusterView cluster)
    {
        var (steps, rows) = cluster.Transactions.Migrations
            .FindLast(run => run.Entry.Term == agreement.Term && run.Entry.Index <= agreement.Index);
        Holds(steps?.Gained.Version == _version && steps.Index > _lastTransaction, cluster,
            $"entry {agreement} raises the version to {_version}, and its leader has not evaluated the steps after the "
            + $"transaction at index {_lastTransaction}");
        _rowsAtAgreement[agreement] = rows;
    }
}
