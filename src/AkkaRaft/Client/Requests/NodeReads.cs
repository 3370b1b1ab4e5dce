namespace AkkaRaft.Client;

/// <summary>
/// Queries to one named node, or to the contact points in turn, whoever leads. Queries change nothing: they are sent
/// again until any copy is answered.
/// </summary>
internal sealed class NodeReads(RaftClientSettings settings, OperationTable numbers, LeaderSearch search,
    Func<NodeId, NodeAddress?> placeOf)
{
    /// <summary>Each try waits twice as long, so that a slow network gets an answer through.</summary>
    const int MostDoublings = 4;

    /// <summary>Replies to older copies are ignored, so a query without a time-out needs bounded memory.</summary>
    const int MostFlights = 32;

    // Sorted: the order of messages must be the same in each simulated run.
    readonly SortedDictionary<long, NodeRead> _open = [];
    readonly SortedDictionary<long, NodeRead> _ready = [];
    readonly Dictionary<long, NodeRead> _flights = [];
    int _turn;

    /// <summary>When something must be sent again, or earlier.</summary>
    public TimeSpan? NextAt { get; private set; }

    public bool IsBusy => _open.Count > 0;

    public bool HasReady => _ready.Count > 0;

    public void Begin(CommandOrQuery operation)
    {
        var read = new NodeRead(operation);
        _open.Add(operation.Sequence, read);
        _ready.Add(operation.Sequence, read);
    }

    public void End(CommandOrQuery operation)
    {
        if (!_open.Remove(operation.Sequence, out var read)) return;
        _ready.Remove(operation.Sequence);
        foreach (var request in read.Requests) _flights.Remove(request);
    }

    /// <summary>Makes ready what was silent or had to wait; true if anything is ready.</summary>
    public bool OnTime(TimeSpan now)
    {
        if (NextAt is null || now < NextAt) return false;
        NextAt = null;
        foreach (var (sequence, read) in _open)
        {
            if (read.DueAt is not { } due) continue;
            if (due <= now) Ready(sequence, read);
            else Wake(due);
        }

        return HasReady;
    }

    public IReadOnlyList<(NodeAddress To, QueryBatch Message)> Send(TimeSpan now, int format)
    {
        if (_ready.Count == 0) return [];
        var batches = new List<(NodeAddress, QueryBatch)>();
        var gathered = new List<(NodeAddress To, QueryTerms Terms, NodeRead Read)>();
        foreach (var read in _ready.Values)
        {
            if (NextPlace(read) is { } to) gathered.Add((to, TermsOf(read.Operation, now), read));
            else DueAt(read, now + settings.LeaderPollInterval);
        }

        _ready.Clear();
        foreach (var group in gathered.GroupBy(each => (each.To, each.Terms)))
        {
            var requests = new List<ClientRequest>();
            var bytes = 0;
            foreach (var (to, terms, read) in group)
            {
                if (requests.Count > 0
                    && (requests.Count == settings.MaxBatchRequests
                        || bytes + read.Operation.Size > settings.MaxBatchBytes))
                {
                    batches.Add((to, Batch(requests, terms)));
                    (requests, bytes) = ([], 0);
                }

                requests.Add(new ClientRequest(TakeOff(read, to, terms, now), read.Operation.Body.For(format)));
                bytes += read.Operation.Size;
            }

            batches.Add((group.Key.To, Batch(requests, group.Key.Terms)));
        }

        return batches;
    }

    public CommandOrQuery? InFlight(long requestId) => _flights.GetValueOrDefault(requestId)?.Operation;

    public bool HasOthers(long requestId) => HasOthers(_flights[requestId]);

    public void OnRefused(long requestId, string why, TimeSpan now)
    {
        var read = _flights[requestId];
        read.LastRefusal = why;
        if (requestId == read.Requests[^1]) Retry(read, now);   // the answer to a later try may still come
    }

    public void OnNodeGone(Predicate<NodeAddress> isGone, TimeSpan now)
    {
        foreach (var read in _open.Values)
        {
            if (read.At is { } at && isGone(at)) Retry(read, now);
        }
    }

    public void OnUndelivered(QueryBatch message, TimeSpan now)
    {
        foreach (var request in message.Requests)
        {
            if (_flights.TryGetValue(request.RequestId, out var read) && request.RequestId == read.Requests[^1])
                Retry(read, now);
        }
    }

    public RaftException Late(CommandOrQuery operation)
    {
        var refusal = _open.GetValueOrDefault(operation.Sequence)?.LastRefusal;
        return ClientErrors.NoAnswerOfNode(operation, refusal, operation.From.Id is { } id ? placeOf(id) : null);
    }

    NodeAddress? NextPlace(NodeRead read)
    {
        if (read.Operation.From.Id is { } id) return placeOf(id);
        if (search.ContactPoints.Count == 0) return null;   // discovery has not answered yet
        _turn = (_turn + 1) % search.ContactPoints.Count;
        return search.ContactPoints[_turn];
    }

    // The node must answer before the client gives up.
    static QueryTerms TermsOf(CommandOrQuery operation, TimeSpan now)
    {
        if (operation.Deadline == TimeSpan.MaxValue) return operation.Terms;
        var left = operation.Deadline - now;
        // A small difference changes nothing: queries with the same terms share messages.
        return operation.Terms.MaxWait <= left - (ReadOptions.TimeForTheAnswer(left) / 2)
            ? operation.Terms
            : operation.Terms with { MaxWait = ReadOptions.WaitWithin(left) };
    }

    long TakeOff(NodeRead read, NodeAddress to, QueryTerms terms, TimeSpan now)
    {
        var id = numbers.NextRequestId();
        read.Requests.Add(id);
        read.Tries++;
        if (read.Requests.Count > MostFlights)
        {
            _flights.Remove(read.Requests[0]);
            read.Requests.RemoveAt(0);
        }

        read.At = to;
        _flights.Add(id, read);
        var silence = settings.SilenceBeforeProbe * (1 << Math.Min(read.Tries - 1, MostDoublings));
        DueAt(read, now + terms.MaxWait + silence);
        return id;
    }

    QueryBatch Batch(IReadOnlyList<ClientRequest> requests, QueryTerms terms) =>
        ClientBatch.Queries(settings, requests, terms);

    // All contact points once without a pause, then one each poll interval.
    void Retry(NodeRead read, TimeSpan now)
    {
        read.At = null;
        if (HasOthers(read)) Ready(read.Operation.Sequence, read);
        else DueAt(read, now + settings.LeaderPollInterval);
    }

    bool HasOthers(NodeRead read) => read.Operation.From.Id is null && read.Tries % search.ContactPoints.Count != 0;

    void Ready(long sequence, NodeRead read)
    {
        read.DueAt = null;
        _ready[sequence] = read;
    }

    void DueAt(NodeRead read, TimeSpan at)
    {
        read.DueAt = at;
        Wake(at);
    }

    void Wake(TimeSpan at)
    {
        if (NextAt is null || at < NextAt) NextAt = at;
    }

    sealed class NodeRead(CommandOrQuery operation)
    {
        public CommandOrQuery Operation => operation;

        public List<long> Requests { get; } = [];

        public int Tries { get; set; }

        /// <summary>The node that has not answered; null while the query waits here.</summary>
        public NodeAddress? At { get; set; }

        public TimeSpan? DueAt { get; set; }

        public string? LastRefusal { get; set; }
    }
}
