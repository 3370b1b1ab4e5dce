using Akka.Actor;
using AkkaRaft.Collections;

namespace AkkaRaft.Client;

/// <summary>
/// Queries that the node in this process answers. Each gets one attempt there, and otherwise goes to the leader. They
/// need no retry timer: a message within a process is delivered or becomes a dead letter, and the node returns a query
/// that it cannot begin soon.
/// </summary>
internal sealed class DirectReads(RaftClientSettings settings, OperationTable table, LeaderRoute leader,
    OwnReplica? replica, IActorRef self) : IRoute
{
    readonly List<CommandOrQuery> _unsent = [];
    readonly SequenceMap<CommandOrQuery> _inFlight = new();

    NodeAddress Address => field ??= NodeAddress.Parse(replica!.Address);

    public bool TryBegin(CommandOrQuery query)
    {
        if (!query.MayBeDirect || replica?.Serving is null) return false;
        _unsent.Add(query);
        query.Route = this;
        return true;
    }

    public void End(CommandOrQuery query) => _inFlight.Remove(query.RequestId);

    public CommandOrQuery? InFlight(long requestId) => _inFlight.Find(requestId);

    public void Send(TimeSpan now)
    {
        if (_unsent.Count == 0) return;
        _unsent.RemoveAll(query => query.IsOver);
        if (replica!.Serving is { } node)
        {
            for (var next = 0; next < _unsent.Count;) node.Tell(TakeBatch(ref next, now), self);
        }
        else
        {
            _unsent.ForEach(Redirect);
        }

        _unsent.Clear();
    }

    /// <summary>Queues the query for the leader, unless the leader would give the same reply.</summary>
    public bool OnReply(CommandOrQuery query, ClientReply reply, ClientReplyBatch batch, RaftClientActor client)
    {
        var isFromLeader = batch.Leader.Leader == batch.From;
        if (reply.Outcome is ClientOutcome.Ok or ClientOutcome.QueryFailed or ClientOutcome.ResultUnavailable
            || (isFromLeader && reply is { Outcome: ClientOutcome.Overloaded, AwaitsIndex: false }))
        {
            client.Complete(query, reply, batch.From);
        }
        else
        {
            Redirect(query);
            client.ScheduleFlush();
        }

        return false;
    }

    public Exception TimeoutError(CommandOrQuery query, TimeSpan now) => leader.TimeoutError(query, now);

    public bool OnUndelivered(IClientBatch batch, TimeSpan now)
    {
        if (batch is not QueryBatch { Options.IsDirect: true } queries) return false;
        // Every client of the process sees every dead letter, and their request ids overlap.
        var lost = queries.Requests.Select(request => InFlight(request.RequestId)).OfType<CommandOrQuery>()
            .Where(query => ReferenceEquals(query.Attempt!.Message, batch)).ToList();
        lost.ForEach(Redirect);
        return lost.Count > 0;
    }

    void Redirect(CommandOrQuery query)
    {
        End(query);
        query.Attempt = null;
        leader.TryBegin(query);
    }

    QueryBatch TakeBatch(ref int next, TimeSpan now)
    {
        var (options, requests) = (_unsent[next].Options, new List<ClientRequest>());
        var batch = ClientBatch.Queries(settings, requests, options with { AnyNode = true, IsDirect = true });
        var attempt = new Attempt(replica!.Id, Address, Term.Zero, batch, now);
        for (var bytes = 0; next < _unsent.Count && _unsent[next].Options == options; next++)
        {
            var query = _unsent[next];
            if (ClientBatch.IsFull(requests.Count, bytes += query.Size, settings)) break;
            (query.RequestId, query.Attempt) = (table.NextRequestId(), attempt);
            _inFlight.Set(query.RequestId, query);
            requests.Add(new(query.RequestId, query.Body.Sent) { AnswerWithin = query.AnswerWithin(now) });
        }

        return batch;
    }
}
