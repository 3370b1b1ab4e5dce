using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks pending backup requests. A linearizable read finds the index that a backup must reach (thesis 6.4); then the
/// core finds or takes a snapshot. Clients poll by repeating their request, and abandon a silent node.
/// </summary>
internal sealed class BackupRequests(NodeId me, int pieceBytes)
{
    /// <summary>The most pending requests. One snapshot, or the next, serves all of them.</summary>
    public const int MaxRequests = 16;

    /// <summary>Clients time out after some seconds, so a busy node reports earlier that it is working.</summary>
    static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(1);

    static readonly TimeSpan MaxIdle = TimeSpan.FromSeconds(30);

    // Sorted, so that the order of the replies is deterministic.
    readonly SortedDictionary<long, Request> _requests = [];
    readonly Queue<(long Id, LogIndex AtLeast)> _wanted = [];

    long _last;

    /// <summary>Whether a client waits for a snapshot.</summary>
    public bool IsWaiting => _requests.Count > 0 && _requests.Values.Any(request => request.Ready is null);

    /// <returns>The id of a new request, which needs a read first.</returns>
    public long? Ask(BackupRequest request, IActorRef client, TimeSpan now, IActorRef self)
    {
        if (_requests.Values.FirstOrDefault(each => each.RequestId == request.RequestId
            && each.Client.Equals(client)) is { } known)
        {
            // A repeated poll. Keep the time of the oldest unanswered one, so that repeats do not delay a keep-alive.
            (known.AskedAt, known.HeardAt) = (known.AskedAt ?? now, now);
            if (known.Ready is not null) Answer(known, known.Ready, self);
            return null;
        }

        // A finished request is kept only in case its client missed the answer.
        if (_requests.Count >= MaxRequests
            && _requests.FirstOrDefault(
                each => each.Value.Ready is not null) is { Key: > 0 and var finished }) _requests.Remove(finished);
        if (_requests.Count >= MaxRequests)
        {
            client.Tell(new BackupReply(me, request.RequestId, BackupOutcome.NotNow,
                $"node {me} has {MaxRequests} requests for backups already"), self);
            return null;
        }

        _requests.Add(++_last, new Request(client, request.RequestId) { AskedAt = now, HeardAt = now });
        return _last;
    }

    /// <summary>Queues a request whose read has completed: it now needs a snapshot that reaches this index.</summary>
    public void OnRead(long id, LogIndex index) => _wanted.Enqueue((id, index));

    public (long Id, LogIndex AtLeast)? TakeWanted()
    {
        while (_wanted.TryDequeue(out var wanted))
        {
            if (_requests.ContainsKey(wanted.Id)) return wanted;
        }

        return null;
    }

    public void OnReady(long id, StoredSnapshot snapshot, DateTimeOffset? lastTime, IActorRef self)
    {
        if (!_requests.TryGetValue(id, out var pending)) return;
        pending.Ready = new BackupReply(me, pending.RequestId, BackupOutcome.Ready, "")
            { Snapshot = snapshot, LastTime = lastTime, PieceBytes = pieceBytes };
        if (pending.AskedAt is not null) Answer(pending, pending.Ready, self);
    }

    public void OnRefused(long id, string why, IActorRef self)
    {
        if (_requests.Remove(id, out var pending))
            Answer(pending, new BackupReply(me, pending.RequestId, BackupOutcome.NotNow, why), self);
    }

    public void OnTick(TimeSpan now, IActorRef self)
    {
        if (_requests.Count == 0) return;
        foreach (var (id, pending) in _requests.ToArray())
        {
            if (now - pending.HeardAt > MaxIdle) _requests.Remove(id);
            else if (now - pending.AskedAt >= KeepAliveInterval)
                Answer(pending, new BackupReply(me, pending.RequestId, BackupOutcome.Working, ""), self);
        }
    }

    public void RefuseAll(string why, IActorRef self)
    {
        foreach (var id in _requests.Keys.ToArray()) OnRefused(id, why, self);
    }

    static void Answer(Request pending, BackupReply reply, IActorRef self)
    {
        pending.AskedAt = null;
        pending.Client.Tell(reply, self);
    }

    sealed class Request(IActorRef client, long requestId)
    {
        public IActorRef Client => client;

        public long RequestId => requestId;

        /// <summary>When the client's unanswered poll arrived; null if there is none.</summary>
        public TimeSpan? AskedAt { get; set; }

        public TimeSpan HeardAt { get; set; }

        public BackupReply? Ready { get; set; }
    }
}
