namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A leader begins no command whose caller has left. Such work is what turns an overload into an outage: it makes the
/// next command late too.
/// </summary>
internal sealed class NoWorkAfterDeadline : ClusterInvariant
{
    // The latest deadline of a command's copies, on the node's clock.
    readonly PerNode<Dictionary<(LogIndex Session, long Sequence), TimeSpan>> _deadlines = new();

    public override string Name => "No Work After The Deadline";

    public override string Section => "docs/client.md";

    public override void OnCommandsArrived(NodeView node, ProposeBatch batch, ClusterView cluster)
    {
        if (batch.Session is not { Id: var session }) return;
        foreach (var request in batch.Requests)
        {
            // A large command begins with its first fragment, long before its entry.
            var deadline = request.AnswerWithin == TimeSpan.Zero || PayloadReference.In(request.Body) is not null
                ? TimeSpan.MaxValue
                : node.Monotonic() + request.AnswerWithin;
            if (deadline > _deadlines[node].GetValueOrDefault((session, request.Sequence)))
                _deadlines[node][(session, request.Sequence)] = deadline;
        }
    }

    public override void OnCommandBegins(NodeView node, SessionStamp stamp, ClusterView cluster)
    {
        if (!_deadlines[node].TryGetValue((stamp.Session, stamp.Sequence), out var deadline)) return;
        Holds(node.Monotonic() <= deadline, cluster, $"{node} begins command {stamp.Sequence} of session "
            + $"{stamp.Session}, {node.Monotonic() - deadline} after its caller needed the answer");
        // A command whose batch was discarded runs again.
        _deadlines[node][(stamp.Session, stamp.Sequence)] = TimeSpan.MaxValue;
    }
}
