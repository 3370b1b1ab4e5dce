namespace AkkaRaft.Client;

/// <summary>The read sets that nodes keep for a client. It belongs to the client's actor.</summary>
/// <remarks>
/// A notice may be lost, and a node that has lost power sends none. So the client checks the
/// <see cref="WatchNotice.Stamp"/> of each such node every second. After an unexpected stamp, or none, all answers of
/// that node count as outdated.
/// </remarks>
internal sealed class WatchingNodes(RaftClientSettings settings, ClientRouter router, CanceledQueries canceled)
{
    readonly Dictionary<NodeId, Link> _links = [];

    /// <summary>When <see cref="OnTime"/> has work; null for never.</summary>
    public TimeSpan? NextAt { get; private set; }

    /// <summary>A node has answered a watched query, and keeps its read set.</summary>
    public void OnConfirmed(WatchCall call, ClientReply reply, Attempt attempt, TimeSpan now)
    {
        if (!_links.TryGetValue(attempt.Node, out var link)) _links.Add(attempt.Node, link = new Link());

        OnStamp(link, reply.WatchStamp, expected: link.Stamp, now);
        link.Address = attempt.Address;
        link.Calls.Add(reply.RequestId, call);
        call.KeptAs = (attempt.Node, reply.RequestId);
        NextAt ??= now + WatchProtocol.CheckInterval;
    }

    public void OnNotice(WatchNotice notice, TimeSpan now)
    {
        if (!_links.TryGetValue(notice.From, out var link)) return;

        foreach (var id in notice.RequestIds)
        {
            if (link.Calls.Remove(id, out var call)) call.Outdate();
        }

        OnStamp(link, notice.Stamp, expected: link.Stamp + (notice.RequestIds.Count > 0 ? 1 : 0), now);
    }

    public void Release(WatchCall call)
    {
        if (call.KeptAs is var (node, id) && _links.TryGetValue(node, out var link) && link.Calls.Remove(id))
            canceled.Add(id, link.Address!);
    }

    public void OnNodeGone(Func<NodeAddress, bool> isGone)
    {
        foreach (var link in _links.Values.Where(link => isGone(link.Address!))) OutdateAll(link);
    }

    /// <summary>The watches then ask again, and learn that the client is closed.</summary>
    public void Close() => OnNodeGone(_ => true);

    public void OnTime(TimeSpan now)
    {
        if (NextAt is not { } due || now < due) return;

        foreach (var (node, link) in _links.ToList())
        {
            if (now - link.HeardAt >= WatchProtocol.NodeSilence) OutdateAll(link);

            if (link.Calls.Count == 0) _links.Remove(node);
            else router.Send(link.Address!, new WatchCheck(settings.ClusterId, settings.GroupId));
        }

        NextAt = _links.Count == 0 ? null : now + WatchProtocol.CheckInterval;
    }

    void OnStamp(Link link, long stamp, long expected, TimeSpan now)
    {
        if (stamp != expected) OutdateAll(link);

        (link.Stamp, link.HeardAt) = (stamp, now);
    }

    // The node may still have the sets, and would count them against its limits.
    void OutdateAll(Link link)
    {
        foreach (var (id, call) in link.Calls)
        {
            canceled.Add(id, link.Address!);
            call.Outdate();
        }

        link.Calls.Clear();
    }

    sealed class Link
    {
        public Dictionary<long, WatchCall> Calls { get; } = [];

        public NodeAddress? Address { get; set; }

        public long Stamp { get; set; }

        public TimeSpan HeardAt { get; set; }
    }
}
