using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>
/// Queries that the node in this process answers. Each gets one attempt there, and otherwise goes to the leader. They
/// need no retry timer: a message within a process is delivered or becomes a dead letter, and the node returns a query
/// that it cannot begin soon.
/// </summary>
internal sealed class DirectReads(RaftClientSettings settings, OperationTable table, OwnReplica? replica,
    IActorRef client)
{
    readonly List<CommandOrQuery> _unsent = [];
    readonly Dictionary<long, CommandOrQuery> _inFlight = [];

    NodeAddress Address => field ??= NodeAddress.Parse(replica!.Address);

    /// <returns>False if the query must go to the leader.</returns>
    public bool TryBegin(CommandOrQuery query)
    {
        if (!query.MayBeDirect || replica?.Serving is null) return false;
        _unsent.Add(query);
        return query.IsDirect = true;
    }

    public void End(CommandOrQuery query) => _inFlight.Remove(query.RequestId);

    public CommandOrQuery? InFlight(long requestId) => _inFlight.GetValueOrDefault(requestId);

    public void Send(TimeSpan now, int format)
    {
        if (_unsent.Count == 0) return;
        _unsent.RemoveAll(query => query.IsOver);
        if (replica!.Serving is { } node)
        {
            for (var next = 0; next < _unsent.Count;) node.Tell(TakeBatch(ref next, now, format), client);
        }
        else
        {
            _unsent.ForEach(Redirect);
        }

        _unsent.Clear();
    }

    /// <summary>Queues the query for the leader, unless the leader would give the same reply.</summary>
    public bool TryRedirect(CommandOrQuery query, ClientReply reply, bool isFromLeader)
    {
        if (reply.Outcome is ClientOutcome.Ok or ClientOutcome.QueryFailed or ClientOutcome.ResultUnavailable
            || (isFromLeader && reply is { Outcome: ClientOutcome.Overloaded, AwaitsIndex: false })) return false;
        Redirect(query);
        return true;
    }

    /// <returns>Whether queries now wait for the leader.</returns>
    public bool OnUndelivered(QueryBatch batch)
    {
        // Every client of the process sees every dead letter, and their request ids overlap.
        var lost = batch.Requests.Select(request => InFlight(request.RequestId)).OfType<CommandOrQuery>()
            .Where(query => ReferenceEquals(query.Attempt!.Message, batch)).ToList();
        lost.ForEach(Redirect);
        return lost.Count > 0;
    }

    void Redirect(CommandOrQuery query)
    {
        End(query);
        (query.IsDirect, query.Attempt) = (false, null);
        table.Wait(query);
    }

    QueryBatch TakeBatch(ref int next, TimeSpan now, int format)
    {
        var (consistency, requests) = (_unsent[next].Options.Consistency, new List<ClientRequest>());
        var batch = ClientBatch.Queries(settings, requests, new(consistency) { AnyNode = true, IsDirect = true });
        var attempt = new Attempt(replica!.Id, Address, Term.Zero, batch, now);
        for (var bytes = 0; next < _unsent.Count && _unsent[next].Options.Consistency == consistency; next++)
        {
            var query = _unsent[next];
            if (ClientBatch.IsFull(requests.Count, bytes += query.Size, settings)) break;
            (query.RequestId, query.Attempt) = (table.NextRequestId(), attempt);
            _inFlight.Add(query.RequestId, query);
            requests.Add(new(query.RequestId, query.Body.For(format)) { AnswerWithin = query.AnswerWithin(now) });
        }

        return batch;
    }
}
