namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Whatever reads a leader's tables, other than a command, finds the rows that the last applied transaction has left,
/// although the writes of later ones are kept in those tables. Feeds, timers and the outbox are the same objects as
/// after the last applied entry.
/// </summary>
internal sealed class NothingUncommittedIsRead : ClusterInvariant
{
    readonly PerNode<Applied> _applied = new();

    public override string Name => "Nothing Uncommitted Is Read";

    public override string Section => "docs/internals/architecture.md";

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        var applied = _applied[node];
        if (applied.Machine != node.Machines) applied.Transaction = null;
        (applied.Machine, applied.Index, applied.Actions) = (node.Machines, entry.Index, node.Actions());
        if (entry is CommandEntry or AgreementEntry) applied.Transaction = cluster.Transactions.Find(entry);
    }

    public override void OnRestored(NodeView node, EntryId last, ClusterView cluster) =>
        _applied[node].Transaction = null;

    public override void OnTablesRead(NodeView node, TableReading reading, ClusterView cluster)
    {
        if (Known(node, reading.Applied) is not { Rows: { } committed } transaction) return;
        foreach (var (way, rows) in reading.Rows(transaction.Written))
        {
            Holds(rows is null || rows == committed, cluster, $"{reading.Reader} on {node} finds other rows by {way} "
                + $"than those of the applied entry {reading.Applied}");
        }
    }

    public override void OnEvaluated(NodeView node, ReplicaImage before, ReplicaImage after, ClusterView cluster) =>
        Holds(Known(node, after.Applied) is null || ReferenceEquals(_applied[node].Actions, node.Actions()), cluster,
            $"the feeds, the outbox or the timers of {node} have changed since it applied entry {after.Applied}");

    // An entry that failed on this node may have been applied without a report.
    EvaluatedTransaction? Known(NodeView node, LogIndex index) =>
        _applied[node] is var applied && (applied.Machine, applied.Index) == (node.Machines, index)
            ? applied.Transaction
            : null;

    sealed class Applied
    {
        public int Machine { get; set; }

        public LogIndex Index { get; set; }

        public EvaluatedTransaction? Transaction { get; set; }

        public object? Actions { get; set; }
    }
}

/// <summary>A reader's turn at a node's tables.</summary>
/// <param name="Reader">What it is, such as "a query".</param>
/// <param name="Applied">The index of the state that it must see.</param>
/// <param name="Rows">Gives the <see cref="NodeView.Rows"/> that it finds, for each way to read a table.</param>
internal sealed record TableReading(
    string Reader, LogIndex Applied, Func<IReadOnlySet<ulong>, IEnumerable<(string Way, ulong? Rows)>> Rows);
