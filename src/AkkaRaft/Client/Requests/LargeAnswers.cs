namespace AkkaRaft.Client;

/// <summary>Pulls an answer that is too large for one message from the node that keeps it.</summary>
internal static class LargeAnswers
{
    public delegate Task<object> Begin(Operation<object> operation, CancellationToken cancellation);

    public static async Task<Payload> Fetch(StateAnswer answer, Begin begin, CancellationToken cancellation)
    {
        var (large, isCommand) = (PayloadReference.In(answer.Value)!.Value, answer.Large!.Operation.IsCommand);
        if (large.Length > RaftSettings.LargestPayload)
            throw ClientErrors.AnswerNotFetched(answer, isCommand, $"it claims {large.Length} bytes.");
        var bytes = GC.AllocateUninitializedArray<byte>(large.Length);
        var window = new Queue<Task<object>>();
        try
        {
            for (var (asked, received) = (0, 0); received < large.Length;)
            {
                for (; window.Count < PieceRequest.Window && asked < large.Length; asked += PieceRequest.MaxLength)
                {
                    var length = Math.Min(PieceRequest.MaxLength, large.Length - asked);
                    window.Enqueue(begin(Ask(answer, asked, length), cancellation));
                }

                var piece = ((Piece)await window.Dequeue().NoContext()).Bytes?.Bytes
                    ?? throw new NodeUnreachableException("the node no longer has it.", answer.Answerer);
                piece.CopyTo(bytes.AsMemory(received));
                received += piece.Length;
            }

            return large.With(bytes);
        }
        catch (Exception cause) when (cause is IRaftFailure)
        {
            // "Not applied" would be true of the piece only.
            throw ClientErrors.AnswerNotFetched(answer, isCommand, QuotedError.WithoutOutcome(cause.Message));
        }
        finally
        {
            foreach (var left in window) _ = Ignore(() => left);
            Release(answer, begin);
        }
    }

    /// <summary>If the message is lost, the node lets go of the answer after some seconds.</summary>
    public static void Release(StateAnswer answer, Begin begin) =>
        _ = Ignore(() => begin(Ask(answer, PayloadReference.In(answer.Value)!.Value.Length, 0),
            CancellationToken.None));

    /// <summary>Within the time of the operation that it belongs to.</summary>
    static PieceOperation Ask(StateAnswer answer, int offset, int length) => new(answer.Answerer, answer.Large!.Address,
        PayloadReference.In(answer.Value)!.Value.Number, offset, length, answer.Large.Operation.Timeout,
        answer.Large.Operation.Deadline);

    static async Task Ignore(Func<Task> left)
    {
        try
        {
            await left().NoContext();
        }
        catch (Exception ended) when (ended is IRaftFailure or OperationCanceledException)
        {
            // The caller has its result or its error already.
        }
    }
}
