namespace AkkaRaft.Node;

/// <summary>
/// Decides when the callers in this process are answered by this replica, and when by the leader. Both answers are
/// linearizable, so the choice affects only how soon they come, and which build's handler runs.
/// </summary>
internal sealed class DirectQueries(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    PendingReads reads) : INodeFeature
{
    TimeSpan _pausedUntil;

    /// <summary>How long a query may wait at a follower: for the leader, for entries, or for another handler.</summary>
    TimeSpan Patience => 2 * context.Settings.HeartbeatInterval;

    public void OnTick()
    {
        if (context.Options.Replica is not { } replica || !agreement.IsTransactional) return;
        var now = node.State.Now.Monotonic;
        if (node.State.Role != RaftRole.Leader && reads.Count > 0 && ReturnLate(now))
            _pausedUntil = now + (5 * Patience);
        if (node.State.Leader is { } leader && agreement.AnnouncedBy(leader) is null)
            peers.RequestHandshake(leader, now, context.Self);
        replica.Serving = now >= _pausedUntil && CanAnswer(now) ? context.Self : null;
    }

    public void Close(string why) => context.Options.Replica?.Serving = null;

    // A caller with a short timeout must have most of it left for the leader.
    bool ReturnLate(TimeSpan now) => reads.ReturnDirect(deadline => now - deadline.ArrivedAt is var waited
        && (waited >= Patience || (deadline.IsSet && waited >= deadline.Within / 4)));

    // A build with other types or indexes than the leader's would miss members of rows, or wait for an index.
    bool CanAnswer(TimeSpan now) =>
        node.State is { Machine: RaftMachineCondition.Healthy, IsInstalling: false, Leader: { } leader }
        && ReferenceEquals(agreement.AnnouncedBy(leader), agreement.Mine)
        && now - LocalReads.FreshAt(node.State) <= context.Settings.ElectionTimeoutMin;
}
