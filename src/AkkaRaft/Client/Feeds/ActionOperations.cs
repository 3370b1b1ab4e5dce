using AkkaRaft.Storage;

namespace AkkaRaft.Client;

/// <summary>
/// Asks the leader to list timers or outbox messages ("actions") or, if <c>order</c> is set, to resume or drop them.
/// Either request is safe to retry.
/// </summary>
internal sealed class ActionsOperation(bool ofOutbox, byte[] from, ActionOrder? order)
    : RequestOperation<ActionsReply>
{
    bool _wasSent;
    bool _wasLost;

    /// <summary>If set, the request moves a projection instead.</summary>
    public ProjectionOffset? Offset { get; init; }

    /// <summary>If not zero, the request begins a purge instead.</summary>
    public LogIndex PurgeThrough { get; init; }

    bool IsQuery => order is null && Offset is null && PurgeThrough == LogIndex.Zero;

    protected override bool MayBeDone => _wasLost && !IsQuery;

    public override Exception ClosedError => Unknown("before the client was closed") ?? base.ClosedError;

    public override Exception? TimeoutError(NodeAddress? at) => Unknown($"within {Phrase.Time(Timeout)}");

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group)
    {
        _wasSent = true;
        return new ActionsRequest(cluster, group, RequestId, ofOutbox)
        {
            From = from, Order = order, Offset = Offset, PurgeThrough = PurgeThrough,
        };
    }

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not ActionsReply reply || !IsAwaiting(reply.RequestId)) return;
        // A leader that steps down also refuses an order that it has appended.
        _wasLost |= reply.IsRefused;
        AnswerOrRetry(reply.IsRefused ? null : reply, client);
    }

    public override void OnAttemptLost() => (Attempt, _wasLost) = (null, true);

    Exception? Unknown(string when) => !_wasSent ? null : new OutcomeUnknownException(
        $"No leader answered {when}. "
        + (IsQuery ? "Nothing was changed." : "The change may have been made. It is safe to retry."))
        { IsQuery = IsQuery };
}

/// <summary>Consecutive changes of a feed, from one node.</summary>
internal sealed record ChangeBatch(ChangesOutcome Outcome, ulong History, List<byte[]> Rows);

/// <summary>Asks one node for the changes after a position, and collects its replies.</summary>
internal sealed class ChangesOperation(RaftMember node, long reader, string feed, ChangePosition after)
    : NodeOperation<ChangeBatch>(node.Id, NodeAddress.OrNull(node.Address))
{
    readonly List<byte[]> _rows = [];
    ulong _history = after.History;
    ActionOrdinal _last = after.ActionOrdinal;

    public override TimeSpan? RetryInterval => 2.5 * FeedProtocol.LongestWait;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new ChangesRequest(cluster, group, reader, feed, _history, _last);

    // A reply that does not continue the last one is a duplicate, or follows one that was lost.
    protected override ChangeBatch? AnswerIn(INodeReply reply)
    {
        if (reply is not ChangesReply changes || changes.Reader != reader || changes.After != _last) return null;
        if (changes.Rows is [.., var last])
        {
            _rows.AddRange(changes.Rows);
            (_history, _last) = (changes.History, ActionOrdinal.Of(new Row(last).Key));
        }

        return changes.HasMore ? null
            : new ChangeBatch(_rows.Count > 0 ? ChangesOutcome.Read : changes.Outcome, _history, _rows);
    }
}
