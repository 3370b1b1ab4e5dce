namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// When a command's handler throws, a client is told that the command was rolled back only once a log entry that
/// records the failure is committed. A record names only commands of its own term, and none that was acknowledged.
/// A transaction records its own failure.
/// </summary>
internal sealed class FailuresAreFinal(CommittedLog committed) : ClusterInvariant
{
    readonly HashSet<LogIndex> _recorded = [];
    readonly HashSet<LogIndex> _acknowledged = [];
    LogIndex _seen;

    public override string Name => "Failures Are Final";

    public override string Section => "not in the paper";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_seen < committed.Last)
        {
            if (cluster.Transactions.Find(committed[_seen = _seen.Next].Entry) is { HasFailed: true })
                _recorded.Add(_seen);
            if (committed[_seen].Entry is not NoteEntry { Note: FailureRecord record } entry) continue;
            foreach (var index in record.Commands.Select(command => command.Index))
            {
                Holds(committed[index].Entry is CommandEntry or NoteEntry { Note: TimerFired or DeliveryEnded }
                    && committed[index].Entry.Term == entry.Term, cluster,
                    $"entry {entry.Id} records a failure of entry {committed[index].Entry.Id}, which is not a command "
                    + $"of its term");
                Holds(_recorded.Add(index) && !_acknowledged.Contains(index), cluster,
                    $"entry {entry.Id} records a failure at index {index}, which was acknowledged or recorded before");
            }
        }
    }

    public override void OnEnded(Operation operation, ClusterView cluster)
    {
        foreach (var node in cluster.Nodes) OnStep(node, cluster);
        if (operation.FailedAt is { } index)
        {
            Holds(_recorded.Contains(index), cluster, $"client {operation.Client} was told that {operation.Input} was "
                + $"rolled back at index {index}, and no record of that is committed");
        }
        else if (operation is { Outcome: OperationOutcome.Done, IsQuery: false })
        {
            _acknowledged.Add(operation.Index);
            Holds(!_recorded.Contains(operation.Index), cluster, $"client {operation.Client} was told that "
                + $"{operation.Input} was applied at index {operation.Index}, and the log says that it failed");
        }
    }
}
