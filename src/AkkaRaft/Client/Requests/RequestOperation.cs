namespace AkkaRaft.Client;

/// <summary>
/// An operation with its own message, to one node or to the leader; commands and queries share batches instead. Each
/// subclass holds all that the client knows about its kind of request.
/// </summary>
internal abstract class RequestOperation : Operation<object>
{
    string? _manifest;

    /// <summary>The id that the reply repeats. Each message to a leader gets a new one.</summary>
    public long RequestId { get; set; }

    /// <summary>The attempt that a leader has not answered; null while the operation waits for a leader.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>When the message may be sent next.</summary>
    public TimeSpan SendAt { get; set; }

    /// <summary>How often a request to one node is sent again; null for the poll interval.</summary>
    public virtual TimeSpan? RetryInterval => null;

    /// <summary>If true, nothing more is sent, and the operation ends when a node confirms that it leads.</summary>
    public bool AwaitsLeader { get; protected set; }

    /// <summary>True if a busy leader refuses the request, which is then retried. Others are sent before it.</summary>
    public virtual bool GoesLast => false;

    /// <summary>Whether a copy that was sent before the last one may have changed something.</summary>
    protected virtual bool MayBeDone => false;

    public override Exception ClosedError => ClientErrors.ClosedUnanswered();

    public bool MayGoToLeader(TimeSpan now) => Node is null && Attempt is null && !AwaitsLeader && SendAt <= now;

    public abstract IGroupRequest MessageTo(ClusterId cluster, GroupId group);

    public IGroupRequest NextMessage(RaftClientSettings settings)
    {
        var message = MessageTo(settings.ClusterId, settings.GroupId);
        _manifest = Serialization.WireMessages.Of(message).Manifest;
        return message;
    }

    /// <summary>A role is denied all requests of a kind, so the denial of one ends the others to that node.</summary>
    public void OnDenied(RequestDenied denial, RaftClientActor client)
    {
        if (denial.Manifest != _manifest || denial.From != (Node ?? Attempt?.Node)) return;
        client.Fail(this, MayBeDone
            ? ReplyErrors.RetryRejected(denial.From, denial.Why)
            : ReplyErrors.Denied(denial.From, denial.Why));
    }

    /// <summary>Called for every reply, including those to other operations.</summary>
    public abstract void OnReply(INodeReply message, RaftClientActor client);

    /// <summary>Called when the leader is gone or deposed. It may have executed the request.</summary>
    public virtual void OnAttemptLost() => Attempt = null;

    public virtual void OnUndelivered() => Attempt = null;

    protected bool IsAwaiting(long requestId) => Attempt is not null && requestId == RequestId;

    /// <summary>Completes with the answer. Null means "not the leader": the request goes to the next one.</summary>
    protected void AnswerOrRetry(object? answer, RaftClientActor client)
    {
        if (answer is not null)
        {
            client.Answer(this, answer);
            return;
        }

        client.OnNotLeader(Attempt!);
        (Attempt, SendAt) = (null, client.NextPoll);
    }
}

/// <summary>A request with the type to which <see cref="RequestChannel"/> casts its answer.</summary>
internal abstract class RequestOperation<TAnswer> : RequestOperation;

/// <summary>A request to one node, leader or not, which is retried until the node answers.</summary>
internal abstract class NodeOperation<TAnswer>(NodeId node, NodeAddress? address)
    : RequestOperation<TAnswer> where TAnswer : class
{
    public override NodeId? Node => node;

    public override NodeAddress? Address => address;

    public override Exception? TimeoutError(NodeAddress? at) => Unreachable($"did not answer within "
        + $"{ClientErrors.In(Timeout)}: it was asked at {at}. Check that it is running with this id and address.");

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message.From == node && AnswerIn(message) is { } answer) client.Answer(this, answer);
    }

    /// <summary>The answer in a reply; null if the reply is to another operation, or is not final.</summary>
    protected abstract TAnswer? AnswerIn(INodeReply reply);

    protected NodeUnreachableException Unreachable(string problem) => new($"Node \"{node}\" {problem}", node);
}

/// <summary>Waits until a node confirms that it leads. <see cref="LeaderSearch"/> chooses whom to ask.</summary>
internal sealed class FindLeaderOperation : RequestOperation<LeaderInfo>
{
    public FindLeaderOperation() => AwaitsLeader = true;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new WhoLeadsRequest(cluster, group);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
    }
}
