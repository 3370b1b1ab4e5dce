namespace AkkaRaft.Client;

/// <summary>
/// An operation with its own message, to one node or to the leader. Its class is all that the client knows of that kind
/// of request. Commands and queries share messages instead.
/// </summary>
internal abstract class RequestOperation(TimeSpan timeout, TimeSpan deadline) : Operation<object>(timeout, deadline)
{
    /// <summary>Each message to a leader has a new one.</summary>
    public long RequestId { get; set; }

    /// <summary>The sending that a leader has not answered; null while the operation waits for a leader.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>When the message may go to the leader, or goes to the node again.</summary>
    public TimeSpan SendAt { get; set; }

    /// <summary>Null for the poll interval.</summary>
    public virtual TimeSpan? AskAgainAfter => null;

    /// <summary>Nothing more is sent. The operation ends when a leader says that it leads.</summary>
    public virtual bool AwaitsLeader { get; protected set; }

    /// <summary>A busy leader refuses the request, and the client repeats it. So others go first.</summary>
    public virtual bool GoesLast => false;

    public bool MayGoToLeader(TimeSpan now) => Node is null && Attempt is null && !AwaitsLeader && SendAt <= now;

    public abstract IGroupRequest MessageTo(ClusterId cluster, GroupId group);

    /// <summary>Gets each reply, also those to other operations.</summary>
    public abstract void OnReply(INodeReply message, RaftClientActor client);

    /// <summary>The leader is gone or replaced, and may have done what it was asked.</summary>
    public virtual void OnAttemptLost() => Attempt = null;

    public virtual void OnUndelivered() => Attempt = null;
}

/// <summary><see cref="RaftClient"/> casts the answer to <typeparamref name="TAnswer"/>.</summary>
internal abstract class RequestOperation<TAnswer>(TimeSpan timeout, TimeSpan deadline)
    : RequestOperation(timeout, deadline);

/// <summary>Asks one node, whether it leads or not, until it answers.</summary>
internal abstract class NodeOperation<TAnswer>(NodeId node, NodeAddress? address, TimeSpan timeout, TimeSpan deadline)
    : RequestOperation<TAnswer>(timeout, deadline) where TAnswer : class
{
    public override NodeId? Node => node;

    public override NodeAddress? Address => address;

    public override Exception Closed => ClientErrors.ClosedUnanswered();

    public override Exception? Late(NodeAddress? at) => ClientErrors.NoAccount(node, Timeout, at!);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message.From == node && AnswerIn(message) is { } answer) client.Answer(this, answer);
    }

    /// <summary>Null if the node's reply is to another operation, or no answer yet.</summary>
    protected abstract TAnswer? AnswerIn(INodeReply reply);
}
