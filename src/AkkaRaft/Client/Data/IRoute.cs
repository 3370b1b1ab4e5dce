namespace AkkaRaft.Client;

/// <summary>
/// A way on which a command or query reaches a node. Commands go to the leader. A query may also go to the node in
/// this process, or to the nodes that its caller has chosen.
/// </summary>
internal interface IRoute
{
    /// <summary>Takes the operation, unless it must go another way.</summary>
    bool TryBegin(CommandOrQuery operation);

    /// <summary>Forgets the operation, so that no reply finds it.</summary>
    void End(CommandOrQuery operation);

    /// <summary>The operation in flight with this request id; null if the id is not current on this route.</summary>
    CommandOrQuery? InFlight(long requestId);

    /// <summary>The copies of the operation that nodes may be working on.</summary>
    IEnumerable<(long Id, NodeAddress To)> Unanswered(CommandOrQuery operation) =>
        operation.Attempt is { } attempt ? [(operation.RequestId, attempt.Address)] : [];

    /// <summary>Completes the operation, retries it, or passes it to another route.</summary>
    /// <returns>Whether the node that was taken for the leader has refused to be it.</returns>
    bool OnReply(CommandOrQuery operation, ClientReply reply, ClientReplyBatch batch, RaftClientActor client);

    /// <summary>A dead letter was certainly not delivered, so even a command without a session is retried.</summary>
    /// <returns>Whether operations must be sent now.</returns>
    bool OnUndelivered(IClientBatch batch, TimeSpan now);

    Exception TimeoutError(CommandOrQuery operation, TimeSpan now);
}
