using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>An answer that is too large for one message. Its node keeps it, and the client fetches it.</summary>
internal sealed class LargeAnswer(CommandOrQuery operation, PayloadReference large, NodeId node, NodeAddress? address)
{
    /// <summary>The deadline of the caller's request.</summary>
    public TimeSpan Deadline => operation.Deadline;

    public RequestBody Request => operation.Body;

    /// <param name="answer">The reply with the reference.</param>
    /// <param name="channel">Sends the requests for pieces.</param>
    /// <param name="patience">How long one piece may take; null to wait until the deadline.</param>
    /// <param name="cancellation">The caller's token.</param>
    public async Task<Payload> Fetch(StateAnswer answer, RequestChannel channel, TimeSpan? patience,
        CancellationToken cancellation)
    {
        if (large.Length > RaftSettings.LargestPayload)
            throw ClientErrors.AnswerNotFetched(answer, operation.IsCommand, $"it claims {large.Length} bytes.");
        var bytes = GC.AllocateUninitializedArray<byte>(large.Length);
        var window = new Queue<Task<object>>();
        try
        {
            for (var (asked, received) = (0, 0); received < large.Length;)
            {
                for (; window.Count < PieceRequest.Window && asked < large.Length; asked += PieceRequest.MaxLength)
                {
                    var length = Math.Min(PieceRequest.MaxLength, large.Length - asked);
                    var until = patience is null ? Deadline : channel.StepDeadline(Deadline, patience);
                    window.Enqueue(channel.Submit(PieceAt(asked, length, until), cancellation));
                }

                var piece = ((Piece)await window.Dequeue().NoContext()).Bytes?.Bytes
                    ?? throw new NodeUnreachableException("the node no longer has it.", node);
                piece.CopyTo(bytes.AsMemory(received));
                received += piece.Length;
            }

            return large.With(bytes);
        }
        catch (Exception cause) when (cause is IRaftFailure)
        {
            // The cause's outcome, "not applied", is about the request for a piece and not about the command.
            throw ClientErrors.AnswerNotFetched(answer, operation.IsCommand, QuotedError.WithoutOutcome(cause.Message));
        }
        finally
        {
            foreach (var request in window) RequestChannel.Abandon(request);
            Release(channel);
        }
    }

    /// <summary>Lets the node discard the answer, by requesting the empty piece at its end.</summary>
    public void Release(RequestChannel channel)
    {
        try
        {
            var last = PieceAt(large.Length, 0, channel.StepDeadline(Deadline));
            RequestChannel.Abandon(channel.Submit(last, CancellationToken.None));
        }
        catch (Exception refused) when (refused is IRaftFailure)
        {
            // The node discards the answer after a few seconds anyway.
        }
    }

    PieceOperation PieceAt(int offset, int length, TimeSpan deadline) =>
        new(node, address, large.Number, offset, length) { Timeout = operation.Timeout, Deadline = deadline };

    sealed class PieceOperation(NodeId node, NodeAddress? address, long number, int offset, int length)
        : NodeOperation<Piece>(node, address)
    {
        public override TimeSpan? RetryInterval => TimeSpan.FromMilliseconds(500);

        public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
            new PieceRequest(cluster, group, Node!.Value, number, offset, length);

        protected override Piece? AnswerIn(INodeReply reply) =>
            reply is Piece piece && piece.Id == number && piece.Offset == offset
            && (piece.Bytes is null || piece.Bytes.Bytes.Length == length) ? piece : null;
    }
}
