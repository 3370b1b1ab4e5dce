namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// While an idempotency key is retained, only one command of each user with it succeeds. Each repeat names that one,
/// and has its result. So no user gets the result of another.
/// </summary>
internal sealed class KeysApplyOnce(CommittedLog committed) : ClusterInvariant
{
    readonly Dictionary<(UInt128 Key, ulong Owner), (LogEntry Entry, Payload? Result)> _applied = [];
    LogIndex _seen;

    public override string Name => "Keys Apply Once";

    public override string Section => "not in the paper";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_seen < committed.Last)
        {
            var entry = committed[_seen = _seen.Next].Entry;
            if (cluster.Transactions.CommandOf(entry) is { } command && IdempotentPayload.In(command) is { } keyed
                && cluster.Transactions.Find(entry) is { } transaction) Check(entry, keyed.Key, transaction, cluster);
        }
    }

    void Check(LogEntry entry, UInt128 key, EvaluatedTransaction transaction, ClusterView cluster)
    {
        var owner = entry.Moment.Rules.KeysHaveOwners ? transaction.KeyOwner : KeyOwners.Unknown;
        var isKnown = _applied.TryGetValue((key, owner), out var first)
            || _applied.TryGetValue((key, KeyOwners.Unknown), out first);
        if (transaction.Repeats is { } index)
        {
            // A large result is not stored with its key.
            Holds(isKnown && first.Entry.Index == index
                && (transaction.Result?.Equals(first.Result) ?? first.Result is not { Size: <= 64 * 1024 }), cluster,
                $"entry {entry.Id} repeats index {index}, and does not have the result of the command with its key");
            return;
        }

        Holds(!isKnown || entry.Moment.Clock - first.Entry.Moment.Clock >= cluster.Transactions.KeyRetention, cluster,
            $"entry {entry.Id} applies a command whose idempotency key was applied at index {first.Entry.Index}");
        _applied[(key, owner)] = (entry, transaction.Result);
    }
}
