using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>Commands or queries in one message to the leader, with the request id of each.</summary>
internal sealed record ClientBatch(object Message, IReadOnlyList<(CommandOrQuery Operation, long RequestId)> Operations)
{
    /// <summary>
    /// Takes as many operations as fit, oldest first. The settings guarantee that one fits, but the batch is empty if
    /// the session has its limit of unanswered commands. An operation that is in flight is being retried, and keeps its
    /// request id.
    /// </summary>
    public static ClientBatch Take(IEnumerable<CommandOrQuery> candidates, bool commands, ClientSession? session,
        OperationTable table, LeaderView view, RaftClientSettings settings, TimeSpan now)
    {
        var most = candidates.TryGetNonEnumeratedCount(out var count) ? Math.Min(count, settings.MaxBatchRequests) : 0;
        var operations = new List<(CommandOrQuery Operation, long RequestId)>(most);
        var requests = new List<ClientRequest>(most);
        var bytes = 0;
        foreach (var operation in candidates)
        {
            if (operations is [var (first, _), ..]
                && (operation.Options != first.Options || operation.IsEdit != first.IsEdit))
            {
                // Queries have no order, and those of watches must not cut the batches of the others.
                if (commands) break;
                continue;
            }

            if (IsFull(requests.Count, bytes + operation.Size, settings) || session?.TryEnter(operation) == false)
                break;

            var id = operation.Attempt is null ? table.NextRequestId() : operation.RequestId;
            operations.Add((operation, id));
            requests.Add(new ClientRequest(id, operation.Body.Sent)
            {
                Sequence = operation.SessionSequence,
                KeyOwner = operation.Body.KeyOwner,
                AnswerWithin = operation.AnswerWithin(now),
                Retry = operation.Attempt is null ? 0 : operation.Retries + 1,
                // A command of the maximum size is sent without its trace context, which would not fit.
                Trace = operation is { IsCommand: true, Span: { Recorded: true } span }
                    && operation.Size <= settings.MaxBatchBytes ? span.Context : default,
            });
            bytes += operation.Size;
        }

        var isPacked = Packs(requests, view);
        // The session's header is read last, because the commands of this batch count as unanswered.
        object message = commands
            ? new ProposeBatch(settings.ClusterId, settings.GroupId, requests)
            {
                IsPacked = isPacked,
                Session = session?.Header,
                IsOrdered = settings.IsOrdered && operations.Exists(each => !session!.IsFirstInLine(each.Operation)),
            }
            : operations[0].Operation.Options is { Inspects: false } options
                ? Queries(settings, requests, options) with { IsPacked = isPacked }
                : new InspectionBatch(Queries(settings, requests, QueryOptions.AtLeader));
        if (operations is [({ IsEdit: true }, _), ..]) message = new EditBatch((ProposeBatch)message);
        return new ClientBatch(message, operations);
    }

    /// <summary>Whether these requests travel as one block. Large ones would only get a second checksum.</summary>
    public static bool Packs(List<ClientRequest> requests, LeaderView view) =>
        view.ReadsPacked && requests is [var first, _, ..] && CallRecord.Suits(first.Body);

    /// <summary>Whether one more request, which would bring a batch to these bytes, must go into the next.</summary>
    public static bool IsFull(int requests, int bytes, RaftClientSettings settings) =>
        requests > 0 && (requests == settings.MaxBatchRequests || bytes > settings.MaxBatchBytes);

    public static QueryBatch Queries(RaftClientSettings settings, IReadOnlyList<ClientRequest> requests,
        QueryOptions options) =>
        new(settings.ClusterId, settings.GroupId, requests) { Options = options };
}
