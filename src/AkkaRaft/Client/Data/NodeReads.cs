namespace AkkaRaft.Client;

/// <summary>
/// Queries that need not go to the leader: to one named node, or to the contact points in turn. Queries change nothing,
/// so they are retried, and the answer to any attempt will do.
/// </summary>
internal sealed class NodeReads(RaftClientSettings settings, OperationTable table, ClientRouter router,
    LeaderRoute leader, OwnReplica? replica) : IRoute
{
    /// <summary>Each attempt waits twice as long, so that a slow network gets an answer through.</summary>
    const int MaxDoublings = 4;

    /// <summary>The most attempts tracked per query, to bound memory. Replies to older ones are ignored.</summary>
    const int MaxCopies = 32;

    /// <summary>How long a node counts as overloaded after it has said so.</summary>
    static readonly TimeSpan OverloadedFor = TimeSpan.FromSeconds(3);

    // Sorted: the order of messages must be the same in each simulated run.
    readonly SortedDictionary<long, NodeRead> _open = [];
    readonly SortedDictionary<long, NodeRead> _ready = [];
    readonly Dictionary<long, NodeRead> _inFlight = [];
    readonly Dictionary<NodeAddress, TimeSpan> _overloadedUntil = [];
    int _turn;

    /// <summary>No retry is due before this time.</summary>
    public TimeSpan? NextAt { get; private set; }

    public bool IsBusy => _open.Count > 0;

    IReadOnlyList<NodeAddress> ContactPoints => router.Search.ContactPoints;

    public bool TryBegin(CommandOrQuery operation)
    {
        if (operation.From == ReadFrom.Leader) return false;
        var read = new NodeRead(operation);
        _open.Add(operation.Sequence, read);
        _ready.Add(operation.Sequence, read);
        operation.Route = this;
        return true;
    }

    public void End(CommandOrQuery operation)
    {
        if (!_open.Remove(operation.Sequence, out var read)) return;
        _ready.Remove(operation.Sequence);
        foreach (var request in read.Requests) _inFlight.Remove(request);
    }

    /// <summary>Marks the queries whose retry is due as ready to be sent; true if any query is ready.</summary>
    public bool OnTime(TimeSpan now)
    {
        if (NextAt is null || now < NextAt) return _ready.Count > 0;
        NextAt = null;
        foreach (var (sequence, read) in _open)
        {
            if (read.DueAt is not { } due) continue;
            if (due <= now) Ready(sequence, read);
            else NextAt = NextAt.OrEarlier(due);
        }

        return _ready.Count > 0;
    }

    public void Send(TimeSpan now)
    {
        if (_ready.Count == 0) return;
        var routed = new List<(NodeAddress To, QueryOptions Options, NodeRead Read)>();
        foreach (var read in _ready.Values)
        {
            if (NextAddress(read, now) is { } to) routed.Add((to, OptionsOf(read.Operation, now), read));
            else DueAt(read, now + settings.LeaderPollInterval);
        }

        _ready.Clear();
        foreach (var group in routed.GroupBy(each => (each.To, each.Options), each => each.Read))
        {
            var (to, options) = group.Key;
            var (requests, bytes) = (new List<ClientRequest>(), 0);
            foreach (var read in group)
            {
                if (ClientBatch.IsFull(requests.Count, bytes + read.Operation.Size, settings))
                {
                    Send(to, requests, options);
                    (requests, bytes) = ([], 0);
                }

                requests.Add(new ClientRequest(MarkSent(read, to, options, now), read.Operation.Body.Sent)
                    { AnswerWithin = read.Operation.AnswerWithin(now) });
                bytes += read.Operation.Size;
            }

            Send(to, requests, options);
        }
    }

    public CommandOrQuery? InFlight(long requestId) => _inFlight.GetValueOrDefault(requestId)?.Operation;

    public IEnumerable<(long Id, NodeAddress To)> Unanswered(CommandOrQuery query) => _open[query.Sequence].Unanswered;

    public bool OnReply(CommandOrQuery query, ClientReply reply, ClientReplyBatch batch, RaftClientActor client)
    {
        if (client.TryPostpone(query, reply) || AwaitsOtherNode(reply, client.Now)) return false;
        var read = _inFlight[reply.RequestId];
        if (reply.Outcome == ClientOutcome.NotLeader && replica is { IsInStandby: true } && query.From.Id == replica.Id
            && !query.Options.Inspects)
        {
            End(query);
            query.Renew(leader);
            leader.TryBegin(query);
            client.ScheduleFlush();
        }
        else if (reply.Outcome is ClientOutcome.NotLeader or ClientOutcome.Unknown
            || (reply.Outcome == ClientOutcome.TooStale && HasUntriedNodes(read)))
        {
            read.LastRefusal = ClientErrors.FromNode(batch.From, reply.Error ?? "It cannot answer now.");
            // The answer to a later attempt may still come.
            if (reply.RequestId == read.Requests[^1]) Retry(read, client.Now);
        }
        else
        {
            client.Complete(query, reply, batch.From);
        }

        return false;
    }

    public void OnNodeGone(Predicate<NodeAddress> isGone, TimeSpan now)
    {
        foreach (var read in _open.Values)
        {
            read.Unanswered.RemoveAll(copy => isGone(copy.To));
            if (read.At is { } at && isGone(at)) Retry(read, now);
        }
    }

    public bool OnUndelivered(IClientBatch batch, TimeSpan now)
    {
        if (batch is not QueryBatch { Options.IsDirect: false } queries) return false;
        foreach (var request in queries.Requests)
        {
            if (!_inFlight.TryGetValue(request.RequestId, out var read)) continue;
            read.Unanswered.RemoveAll(copy => copy.Id == request.RequestId);
            if (request.RequestId == read.Requests[^1]) Retry(read, now);
        }

        // OnTime reports those that are ready.
        return false;
    }

    public Exception TimeoutError(CommandOrQuery query, TimeSpan now) => ClientErrors.NodeQueryTimedOut(query,
        _open.GetValueOrDefault(query.Sequence)?.LastRefusal, router.AddressOf(query));

    /// <summary>
    /// Sees each reply first. True if it reports an overload, while another node may still be working on the query.
    /// </summary>
    bool AwaitsOtherNode(ClientReply reply, TimeSpan now)
    {
        if (reply.Outcome == ClientOutcome.Ok) return false;
        var read = _inFlight[reply.RequestId];
        var from = read.Unanswered.Find(copy => copy.Id == reply.RequestId);
        if (!read.Unanswered.Remove(from) || reply.Outcome != ClientOutcome.Overloaded) return false;
        if (_overloadedUntil.Count > ContactPoints.Count) _overloadedUntil.Clear();   // addresses come and go
        _overloadedUntil[from.To] = now + OverloadedFor;
        if (read.Unanswered is not [var other, ..]) return false;
        read.At = other.To;
        return true;
    }

    // A retry is never packed: silence may mean that an older release has taken the node's address.
    void Send(NodeAddress to, List<ClientRequest> requests, QueryOptions options)
    {
        var isPacked = ClientBatch.Packs(requests, router.View)
            && requests.TrueForAll(request => _inFlight[request.RequestId].Tries == 1);
        router.Send(to, ClientBatch.Queries(settings, requests, options) with { IsPacked = isPacked });
    }

    NodeAddress? NextAddress(NodeRead read, TimeSpan now)
    {
        if (read.Operation.From.Id is { } id) return router.AddressOf(id);
        // An overloaded node is slow but alive. If its queries went to other nodes too, all would do the same work.
        if (read.At is { } busy && now < _overloadedUntil.GetValueOrDefault(busy)) return busy;
        if (ContactPoints.Count == 0) return null;   // discovery has not answered yet
        _turn = (_turn + 1) % ContactPoints.Count;
        return ContactPoints[_turn];
    }

    // The node must answer before the client gives up.
    static QueryOptions OptionsOf(CommandOrQuery operation, TimeSpan now)
    {
        if (operation.Deadline == TimeSpan.MaxValue) return operation.Options;
        var left = operation.Deadline - now;
        // A small excess is tolerated, so that queries keep equal options and can share a batch.
        return operation.Options.MaxWait <= left - (ReadOptions.TimeForTheAnswer(left) / 2)
            ? operation.Options
            : operation.Options with { MaxWait = ReadOptions.WaitWithin(left) };
    }

    long MarkSent(NodeRead read, NodeAddress to, QueryOptions options, TimeSpan now)
    {
        // The node recognizes a retry by its id, and does not run a slow query twice.
        var id = read.IdAt(to);
        if (id == 0) read.Unanswered.Add((id = table.NextRequestId(), to));
        read.Requests.Remove(id);
        read.Requests.Add(id);
        read.Tries++;
        if (read.Requests.Count > MaxCopies)
        {
            _inFlight.Remove(read.Requests[0]);
            read.Requests.RemoveAt(0);
        }

        read.At = to;
        _inFlight[id] = read;
        var silence = settings.SilenceBeforeProbe * (1 << Math.Min(read.Tries - 1, MaxDoublings));
        DueAt(read, now + options.MaxWait + silence);
        return id;
    }

    // Tries each contact point in turn, and pauses for a poll interval after each round.
    void Retry(NodeRead read, TimeSpan now)
    {
        read.At = null;
        if (HasUntriedNodes(read)) Ready(read.Operation.Sequence, read);
        else DueAt(read, now + settings.LeaderPollInterval);
    }

    bool HasUntriedNodes(NodeRead read) => read.Operation.From.Id is null && read.Tries % ContactPoints.Count != 0;

    void Ready(long sequence, NodeRead read)
    {
        read.DueAt = null;
        _ready[sequence] = read;
    }

    void DueAt(NodeRead read, TimeSpan at)
    {
        read.DueAt = at;
        NextAt = NextAt.OrEarlier(at);
    }

    sealed class NodeRead(CommandOrQuery operation)
    {
        public CommandOrQuery Operation => operation;

        public List<long> Requests { get; } = [];

        /// <summary>The attempts without a reply, at most one for each node.</summary>
        public List<(long Id, NodeAddress To)> Unanswered { get; } = [];

        public int Tries { get; set; }

        /// <summary>The node that has not answered; null while the query waits to be sent.</summary>
        public NodeAddress? At { get; set; }

        public TimeSpan? DueAt { get; set; }

        public string? LastRefusal { get; set; }

        /// <summary>The id of the unanswered attempt at a node; 0 if there is none.</summary>
        public long IdAt(NodeAddress node) => Unanswered.Find(copy => copy.To == node).Id;
    }
}
