namespace AkkaRaft.Node;

/// <summary>
/// Outbox attempts that ended with a leadership, and not with a crash. The log blames such an attempt for a crash until
/// a leader appends the contrary, so they go to the next leader.
/// </summary>
/// <param name="context">The node's environment.</param>
/// <param name="node">The node.</param>
/// <param name="peers">Finds the leader.</param>
/// <param name="messages">They survive an internal restart.</param>
internal sealed class SurvivedAttempts(NodeContext context, ActiveNode node, PeerLinks peers,
    SortedSet<ActionOrdinal> messages)
{
    public bool IsEmpty => messages.Count == 0;

    public void Add(ActionOrdinal message) => messages.Add(message);

    /// <summary>An earlier leader reports one. It may arrive before this leader has applied its first entry.</summary>
    public void OnReport(ActionOrdinal message)
    {
        if (node.State.Role == RaftRole.Leader) Add(message);
    }

    public List<ActionOrdinal> TakeAll()
    {
        List<ActionOrdinal> all = [.. messages];
        messages.Clear();
        return all;
    }

    /// <summary>Sent once: if it is lost, one failover counts as a crash, and a later report clears that too.</summary>
    public void ReportToLeader()
    {
        if (IsEmpty || node.Condition.IsSuspect || node.State.Leader is not { } leader || leader == context.Id) return;
        foreach (var message in TakeAll())
        {
            context.Tell(peers.AddressOf(leader),
                new AttemptSurvived(context.Settings.ClusterId, context.Settings.GroupId, message));
        }
    }
}
