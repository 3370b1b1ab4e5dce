namespace AkkaRaft.Node;

/// <summary>
/// Asks the leader for the leadership, on a follower that is ready to migrate. A leader with the old build cannot know
/// that, so it would not hand over by itself.
/// </summary>
internal sealed class LeadRequest(NodeContext context, ActiveNode node, PeerLinks peers, Standby standby)
{
    TimeSpan? _nextAt;

    /// <param name="pause">When the request is repeated, because it may be lost or refused.</param>
    public void SendIfDue(TimeSpan pause)
    {
        if (!standby.WantsToLead || node.State.Leader is not { } leader)
        {
            _nextAt = null;
            return;
        }

        // The leader learns from the next heartbeat that this node no longer announces a stall.
        var now = context.Monotonic;
        _nextAt ??= now + (2 * context.Settings.HeartbeatInterval);
        if (now < _nextAt) return;
        _nextAt = now + pause;
        context.Tell(peers.AddressOf(leader),
            new TransferRequest(context.Settings.ClusterId, context.Settings.GroupId, RequestId: 1, context.Id));
    }
}
