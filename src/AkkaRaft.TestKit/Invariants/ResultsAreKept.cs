namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A client gets the result of the committed transaction. Each replica that reaches it, by applying, replaying or
/// restoring, in any build, has the rows that the leader had when the handler returned that result.
/// </summary>
internal sealed class ResultsAreKept(CommittedLog committed) : ClusterInvariant
{
    public override string Name => "Results Are Kept";

    public override string Section => "not in the paper";

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster) =>
        Compare(node, entry, "applied", cluster);

    public override void OnRestored(NodeView node, EntryId last, ClusterView cluster)
    {
        foreach (var each in cluster.Nodes) committed.Follow(each);
        if (!committed.Has(last)) return;
        // Besides transactions, only the version step of an agreement changes tables.
        var index = last.Index;
        while (index > LogIndex.Zero && committed[index].Entry is not (CommandEntry or AgreementEntry))
            index = index.Previous;
        if (index > LogIndex.Zero) Compare(node, committed[index].Entry, "restored a snapshot with", cluster);
    }

    public override void OnEnded(Operation operation, ClusterView cluster)
    {
        if (operation is not { Outcome: OperationOutcome.Done, IsQuery: false }) return;
        foreach (var node in cluster.Nodes) committed.Follow(node);
        if (operation.Index <= LogIndex.Zero || operation.Index > committed.Last
            || cluster.Transactions.Find(committed[operation.Index].Entry) is not { } transaction) return;
        Holds(cluster.Transactions.IsResult(operation.Output, transaction.Result), cluster,
            $"client {operation.Client} got {operation.Output} for {operation.Input}, which is not the result of the "
            + $"transaction at index {operation.Index}");
    }

    void Compare(NodeView node, LogEntry entry, string how, ClusterView cluster)
    {
        if (cluster.Transactions.Find(entry) is not { Rows: { } expected } transaction
            || node.Rows(transaction.Written) is not { } rows) return;
        Holds(rows == expected, cluster, $"the machine of {node} has {how} entry {entry.Id}, and does not have the "
            + $"rows that the leader had after the handler of that transaction");
    }
}
