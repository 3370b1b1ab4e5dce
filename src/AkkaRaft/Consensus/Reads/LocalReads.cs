namespace AkkaRaft.Consensus;

/// <summary>
/// Reads of this node's own state. A reader may demand a lowest index (to see its own writes, or never less than
/// before) and a highest age.
/// </summary>
internal static class LocalReads
{
    public static void OnRead(NodeState node, ReadLocal read, Effects effects)
    {
        var needsHeartbeat = false;
        foreach (var each in read.Reads)
        {
            if (node.PendingReads >= node.Options.MaxPendingReads)
                effects.Add(new ReadRefused(each.ReadId, RequestRefusal.Overloaded));
            else if (IsMet(node, each)) effects.Add(new ReadReady(each.ReadId, node.Applied));
            else if (each.Wait <= TimeSpan.Zero) Refuse(node, each, effects);
            else
            {
                node.Reads.Local.Add(new WaitingLocalRead(each, node.Now.Monotonic + each.Wait));
                needsHeartbeat |= each.MaxStaleness is not null
                    || (node.Leadership is null && each.MinIndex > node.LeaderCommit);
            }
        }

        // In an idle group, only the next periodic heartbeat would bring the commit index, or prove the state fresh.
        if (!needsHeartbeat) return;
        if (node.Leadership is null) FollowerReads.AskForHeartbeat(node, effects);
        else ReadRounds.AskAll(node, effects);
    }

    public static void Give(NodeState node, Effects effects) => node.Reads.Local.RemoveAll(waiting =>
    {
        if (!IsMet(node, waiting.Read)) return false;
        effects.Add(new ReadReady(waiting.Read.ReadId, node.Applied));
        return true;
    });

    public static void OnTick(NodeState node, Effects effects)
    {
        if (node.Reads.Local.Count == 0) return;
        Give(node, effects);
        node.Reads.Local.RemoveAll(waiting =>
        {
            if (node.Now.Monotonic < waiting.Until) return false;
            Refuse(node, waiting.Read, effects);
            return true;
        });
    }

    public static void OnHeard(NodeState node, LogIndex commit, Effects effects)
    {
        node.Freshness.Heard(node.Arrival.Earliest, new EntryId(commit, node.Term));
        if (node.Reads.Local.Count > 0) ReadAnswers.Give(node, effects);
    }

    static bool IsMet(NodeState node, LocalRead read)
    {
        if (node.IsMachineRestoring || node.Applied < read.MinIndex) return false;
        return read.MaxStaleness is not { } most || (FreshAt(node) is { } at && node.Now.Monotonic - at <= most);
    }

    /// <summary>
    /// The latest time at which a leader's commit index was no higher than this node's applied index.
    /// </summary>
    public static TimeSpan? FreshAt(NodeState node)
    {
        // A leader's state is as new as the last moment when a majority surely followed it.
        if (node.Leadership is { } leader && node.CommitIndex >= leader.FirstIndex)
            node.Freshness.Heard(MajorityFollowed(node, leader), new EntryId(node.CommitIndex, node.Term));
        node.Freshness.Advance(node.Applied, node.Log);
        return node.Freshness.At;
    }

    // Replies may have waited during a process pause, and another node may lead by now (B91).
    static TimeSpan MajorityFollowed(NodeState node, LeaderState leader)
    {
        var now = node.Now.Monotonic;
        return node.Quorum.ReachedByMajority(
            voter => leader.Of(node, voter, now, peer => peer.FollowedAt, TimeSpan.Zero), now);
    }

    static void Refuse(NodeState node, LocalRead read, Effects effects) => effects.Add(new ReadRefused(
        read.ReadId, node.IsMachineRestoring || node.Applied < read.MinIndex
            ? RequestRefusal.NotApplied
            : RequestRefusal.TooStale) { Applied = node.Applied });
}
