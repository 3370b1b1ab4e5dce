using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Decides when the callers in this process are answered by this replica, and when by the leader. Both answers are
/// linearizable, so the choice affects only how soon they come, and which build's handler runs.
/// </summary>
internal sealed class DirectQueries(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    PendingReads reads, MachineStarted machine)
{
    TimeSpan _pausedUntil;

    /// <summary>How long a query may wait at a follower: for the leader, for entries, or for another handler.</summary>
    TimeSpan Patience => 2 * context.Settings.HeartbeatInterval;

    public void OnTick()
    {
        if (context.Options.Replica is not { } replica) return;
        replica.HasLeadersBuild = node.State.Leader is { } known && agreement.RunsThisBuild(known);
        if (!agreement.IsTransactional) return;
        var now = node.State.Now.Monotonic;
        if (node.State.Role != RaftRole.Leader && reads.Count > 0) ReturnLate(now);
        if (node.State.Leader is { } leader && agreement.AnnouncedBy(leader) is null)
            peers.RequestHandshake(leader, now, context.Self);
        replica.Serving = now >= _pausedUntil && CanAnswer(context, node, agreement, now) ? context.Self : null;
    }

    public void Close() => context.Options.Replica?.Serving = null;

    void ReturnLate(TimeSpan now)
    {
        if (reads.TakeDirect(query => (IsLate(query.Deadline, now) && query.TryWithdraw()) || IsStuck(query))
            is not [var first, ..] late) return;
        // Long queries wait for their own threads, which says nothing about the other queries.
        if (late.Exists(query => !machine.LongQueries.Contains(query.Decoded.Value.GetType())))
            _pausedUntil = now + (5 * Patience);
        var outcome = Redirection.SlowReplica.ToOutcome();
        // They all have the same client. Ordinary replies are held back while the claim on the journal is in doubt.
        first.Client.Tell(new ClientReplyBatch(context.Id, LeaderHint.Nobody(),
            late.ConvertAll(query => new ClientReply(query.RequestId, outcome, default, null, null))), context.Self);
    }

    // A caller with a short timeout must have most of it left for the leader.
    bool IsLate(Deadline deadline, TimeSpan now) => now - deadline.ArrivedAt is var waited
        && (waited >= Patience || (deadline.IsSet && waited >= deadline.Within / 4));

    // It has begun, but its answer cannot leave the machine. The query that hangs stays, or the leader would hang too.
    bool IsStuck(PendingRequest query) => context.Machine.Status.Condition == RaftMachineCondition.Stalled
        && query.BeganAt is not null
        && !(context.Machine.Activity is { Work: MachineWork.Query } running && running.Number == query.Id);

    /// <summary>Whether the replica keeps up with a leader of its own build.</summary>
    public static bool CanAnswer(NodeContext context, ActiveNode node, Agreement agreement, TimeSpan now)
    {
        if (!node.Condition.IsServing || node.State is not { IsInstalling: false, Leader: { } leader }) return false;
        // Another build than the leader's could misread its rows, for example if only one of them normalizes keys.
        if (!agreement.RunsThisBuild(leader)) return false;
        return now - LocalReads.FreshAt(node.State) <= context.Settings.ElectionTimeoutMin;
    }
}
