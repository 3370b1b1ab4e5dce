namespace AkkaRaft.Consensus;

/// <summary>Waiting reads; those that wait for a leader's round are in <see cref="LeaderState"/>.</summary>
/// <param name="requestsBefore">Random at each start, and requests count on from it: no answer from before a restart
/// counts (B76).</param>
internal sealed class WaitingReads(long requestsBefore)
{
    public Queue<ForwardedRead> Forwarded { get; } = [];

    public Queue<ConfirmedRead> Confirmed { get; } = [];

    public List<WaitingLocalRead> Local { get; } = [];

    public int Count => Forwarded.Count + Confirmed.Count + Local.Count;

    public long RequestsBefore { get; } = requestsBefore;

    public long LastRequest { get; set; } = requestsBefore;

    public bool IsAsked { get; set; }

    /// <summary>A local read has come since the last request, and waits for news from the leader.</summary>
    public bool NeedsHeartbeat { get; set; }

    public TimeSpan AskedAt { get; set; }
}

/// <summary>A read that waits for the leader to answer a request that was sent after the read came.</summary>
internal readonly record struct ForwardedRead(long ReadId, long Request, bool ByLease);

internal readonly record struct ConfirmedRead(long ReadId, LogIndex Index);

internal readonly record struct WaitingLocalRead(LocalRead Read, TimeSpan Until);

/// <summary>Answers waiting reads once the state machine has applied what they need.</summary>
internal static class ReadAnswers
{
    public static void Give(NodeState node, Effects effects)
    {
        // During a restore the state machine has no state to read.
        if (node.IsMachineRestoring) return;
        while (node.Reads.Confirmed.TryPeek(out var read) && read.Index <= node.Applied)
        {
            node.Reads.Confirmed.Dequeue();
            effects.Add(new ReadReady(read.ReadId, node.Applied));
        }

        LocalReads.Give(node, effects);
    }

    public static void OnTick(NodeState node, Effects effects)
    {
        FollowerReads.OnTick(node, effects);
        LocalReads.OnTick(node, effects);
    }
}
