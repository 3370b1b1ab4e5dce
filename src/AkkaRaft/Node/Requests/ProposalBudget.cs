namespace AkkaRaft.Node;

/// <summary>A node's <c>max-pending-proposal-bytes</c>, and how much of it the waiting commands use.</summary>
/// <remarks>
/// Downloads, waiting commands and unsettled entries each have the whole limit. With one sum for all three, a full
/// queue would leave no room in the log, through which alone it can drain.
/// </remarks>
internal sealed class ProposalBudget(long limit)
{
    /// <summary>The bytes of the commands in <see cref="WaitingProposals"/>.</summary>
    public long Waiting { get; set; }

    /// <summary>Whether more bytes fit beside those in use. One command alone always fits.</summary>
    public bool Fits(long bytes, long inUse) => bytes == 0 || inUse == 0 || inUse + bytes <= limit;

    /// <summary>How many bytes a leader may still append, if it keeps at most a window of them unsettled.</summary>
    public long RoomInLog(LeaderState leader, long window) => Math.Min(window, limit) - leader.UnsettledBytes;

    /// <summary>How many fragments may be unsettled. They must leave half of the limit to small commands.</summary>
    public long Fragments(int bytesOfEach) => Math.Max(1, limit / 2 / bytesOfEach);
}
