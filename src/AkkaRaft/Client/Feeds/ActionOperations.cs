using AkkaRaft.Node;
using AkkaRaft.Storage;

namespace AkkaRaft.Client;

/// <summary>Asks the leader for a page, or gives it an order. The next leader is asked again.</summary>
internal sealed class ActionsOperation(bool ofOutbox, byte[] from, ActionOrder? order, TimeSpan timeout,
    TimeSpan deadline)
    : RequestOperation<ActionsReply>(timeout, deadline)
{
    bool _wasSent;

    public override Exception Closed => Unknown("before the client was closed") ?? ClientErrors.ClosedUnanswered();

    public override Exception? Late(NodeAddress? at) => Unknown($"within {Diagnosis.In(Timeout)}");

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group)
    {
        _wasSent = true;
        return new ActionsRequest(cluster, group, RequestId, ofOutbox) { From = from, Order = order };
    }

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not ActionsReply reply || Attempt is null || reply.RequestId != RequestId) return;
        if (!reply.IsRefused)
        {
            client.Answer(this, reply);
            return;
        }

        client.LeadsNoLonger(Attempt);
        (Attempt, SendAt) = (null, client.NextPoll);
    }

    Exception? Unknown(string when) => !_wasSent ? null : new OutcomeUnknownException(
        $"No leader answered {when}; one of release 0.2 never does. "
        + (order is null ? "Nothing was changed." : "The change may have been made. It is safe to retry."))
        { IsQuery = order is null };
}

/// <summary>What one node has sent of a feed, in order and without a gap.</summary>
internal sealed record ChangeBatch(ChangesOutcome Outcome, ulong History, List<byte[]> Rows);

/// <summary>Asks one node for the changes after a position, and collects its replies.</summary>
internal sealed class ChangesOperation(RaftMember node, NodeAddress? address, long reader, string feed,
    ChangePosition after, TimeSpan timeout, TimeSpan deadline)
    : NodeOperation<ChangeBatch>(node.Id, address, timeout, deadline)
{
    readonly List<byte[]> _rows = [];
    ulong _history = after.History;
    ActionOrdinal _last = after.Place;

    public override TimeSpan? AskAgainAfter => 2.5 * FeedReaders.LongestWait;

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
