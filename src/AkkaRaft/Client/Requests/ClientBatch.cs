namespace AkkaRaft.Client;

/// <summary>Commands or queries in one message to the leader, with the request id of each.</summary>
internal sealed record ClientBatch(object Message, IReadOnlyList<(CommandOrQuery Operation, long RequestId)> Operations)
{
    /// <summary>As many operations as fit, oldest first. One always fits, by the rules of the settings.</summary>
    public static ClientBatch Take(IEnumerable<CommandOrQuery> waiting, bool commands, OperationTable numbers,
        RaftClientSettings settings, int format)
    {
        var (operations, requests) = Take(waiting, settings, _ => true,
            operation => RequestOf(operation, numbers.NextRequestId(), settings, format));
        object message = commands
            ? new ProposeBatch(settings.ClusterId, settings.GroupId, requests) { HighestFormat = Formats.Newest }
            : Queries(settings, requests, operations[0].Operation.Terms);
        return new ClientBatch(message, operations);
    }

    /// <summary>The message for queries, to the leader or to any other node.</summary>
    public static QueryBatch Queries(RaftClientSettings settings, IReadOnlyList<ClientRequest> requests,
        QueryTerms terms) =>
        new(settings.ClusterId, settings.GroupId, requests) { Terms = terms, HighestFormat = Formats.Newest };

    /// <summary>As many commands as fit and the session has room for; perhaps none.</summary>
    public static ClientBatch TakeInSession(IEnumerable<CommandOrQuery> waiting, OperationTable numbers,
        ClientSession session, RaftClientSettings settings, int format) =>
        InSession(Take(waiting, settings, session.TryEnter,
            operation => RequestOf(operation, numbers.NextRequestId(), settings, format)), session, settings);

    /// <summary>Sends commands again, under the numbers that they have.</summary>
    public static ClientBatch Again(IEnumerable<CommandOrQuery> underWay, ClientSession session,
        RaftClientSettings settings, int format) =>
        InSession(Take(underWay, settings, _ => true,
            operation => RequestOf(operation, operation.RequestId, settings, format)), session, settings);

    // The largest command goes without a trace: the message has no room for it.
    static ClientRequest RequestOf(CommandOrQuery operation, long id, RaftClientSettings settings, int format) =>
        new(id, operation.Body.For(format))
        {
            Sequence = operation.SessionSequence,
            Trace = operation is { IsCommand: true, Span: { Recorded: true } span }
                && operation.Size <= settings.MaxBatchBytes ? span.Context : default,
        };

    // Built last: the commands of this message are themselves unanswered.
    static ClientBatch InSession((List<(CommandOrQuery, long)> Operations, List<ClientRequest> Requests) taken,
        ClientSession session, RaftClientSettings settings) =>
        new(new ProposeBatch(settings.ClusterId, settings.GroupId, taken.Requests)
            { Session = session.InBatch, HighestFormat = Formats.Newest }, taken.Operations);

    static (List<(CommandOrQuery Operation, long RequestId)> Operations, List<ClientRequest> Requests) Take(
        IEnumerable<CommandOrQuery> waiting, RaftClientSettings settings, Func<CommandOrQuery, bool> mayGo,
        Func<CommandOrQuery, ClientRequest> request)
    {
        var most = waiting.TryGetNonEnumeratedCount(out var count) ? Math.Min(count, settings.MaxBatchRequests) : 0;
        var operations = new List<(CommandOrQuery, long)>(most);
        var requests = new List<ClientRequest>(most);
        var bytes = 0;
        foreach (var operation in waiting)
        {
            if (requests.Count > 0 && operation.Terms != operations[0].Item1.Terms) break;
            if (requests.Count > 0
                && (requests.Count == settings.MaxBatchRequests
                    || bytes + operation.Size > settings.MaxBatchBytes)) break;
            if (!mayGo(operation)) break;

            var made = request(operation);
            operations.Add((operation, made.RequestId));
            requests.Add(made);
            bytes += operation.Size;
        }

        return (operations, requests);
    }
}
