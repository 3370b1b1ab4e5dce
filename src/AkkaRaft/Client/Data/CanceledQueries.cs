namespace AkkaRaft.Client;

/// <summary>Tells nodes of canceled queries, so that they stop them before their timeouts.</summary>
internal sealed class CanceledQueries(RaftClientSettings settings, ClientRouter router)
{
    readonly List<(long Id, NodeAddress To)> _unsent = [];

    /// <returns>Whether there is something to send.</returns>
    public bool Add(Operation canceled)
    {
        if (canceled is CommandOrQuery { IsCommand: false, IsOver: false, Route: { } route } query)
            _unsent.AddRange(route.Unanswered(query));
        return _unsent.Count > 0;
    }

    /// <summary>For a watched query that has its answer: the node may forget its read set.</summary>
    public void Add(long requestId, NodeAddress node) => _unsent.Add((requestId, node));

    public void Send()
    {
        if (_unsent.Count == 0) return;
        foreach (var node in _unsent.GroupBy(copy => copy.To, copy => copy.Id))
        {
            foreach (var ids in node.Chunk(settings.MaxBatchRequests))
                router.Send(node.Key, ClientBatch.Queries(settings, [], QueryOptions.AtLeader) with { Canceled = ids });
        }

        _unsent.Clear();
    }
}
