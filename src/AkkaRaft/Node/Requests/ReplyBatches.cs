using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>The replies that a node has not sent yet, batched by client.</summary>
internal sealed class ReplyBatches(NodeId me, RaftSettings settings, ClientConnections connections)
{
    /// <summary>The replies to this many clients are bundled, because some may share a process.</summary>
    const int ManyClients = 4;

    readonly int _maxBytes = settings.AppendMaxBytes;
    readonly Dictionary<IActorRef, List<ClientReply>> _replies = new(ClientComparer.Instance);

    // Consecutive replies usually go to the same client, and hashing its path is expensive.
    (IActorRef Client, List<ClientReply> Replies) _last;

    /// <summary>Called with the client and request id of each reply, even of a dropped one.</summary>
    public Action<IActorRef, long>? OnReply { get; set; }

    public RetriedRequests Retried { get; } = new();

    /// <summary>Ends a request without a reply.</summary>
    public void Forget(IActorRef client, long requestId)
    {
        Retried.Remove(client, requestId);
        OnReply?.Invoke(client, requestId);
    }

    public void Add(IActorRef client, ClientReply reply)
    {
        Forget(client, reply.RequestId);
        if (!ReferenceEquals(client, _last.Client))
        {
            if (!_replies.TryGetValue(client, out var replies)) _replies.Add(client, replies = []);
            _last = (client, replies);
        }

        _last.Replies.Add(reply);
    }

    /// <summary>Drops the reply if the client has too many unacknowledged bytes.</summary>
    public void AddOrDrop(IActorRef client, ClientReply reply)
    {
        if (connections.HasRoomForRefusal(connections.Of(client))) Add(client, reply);
        else Forget(client, reply.RequestId);
    }

    /// <summary>Withdraws answers that were not sent: they may be stale.</summary>
    public void WithdrawAnswers()
    {
        var why = $"Node {me} carried out the request, but then could not verify that no other process runs as this "
            + "node. Ask again.";
        foreach (var replies in _replies.Values)
        {
            for (var i = 0; i < replies.Count; i++)
            {
                if (replies[i] is { Outcome: ClientOutcome.Ok } answer)
                    replies[i] = new ClientReply(answer.RequestId, ClientOutcome.Unknown, LogIndex.Zero, null, why);
            }
        }
    }

    /// <returns>Whether a probe was sent.</returns>
    public bool Send(LeaderHint leader, Bundler bundler, IActorRef self, TimeSpan now)
    {
        if (_replies.Count == 0) return false;
        var hasProbed = false;
        foreach (var (client, replies) in _replies)
        {
            var connection = connections.Of(client);
            var from = 0;
            while (from < replies.Count)
            {
                var bytes = 0;
                var to = from;
                while (to < replies.Count && (to == from || bytes + SizeOf(replies[to]) <= _maxBytes))
                    bytes += SizeOf(replies[to++]);
                var batch = new ClientReplyBatch(me, leader, replies.GetRange(from, to - from))
                {
                    IsPacked = connection.HighestFormat >= PackedCalls.Version && to - from > 1
                        && CallRecord.Suits(replies[from].Value),
                };
                bundler.Tell(client, batch, self, isOneOfMany: _replies.Count >= ManyClients);
                if (connections.OnSent(connection, client, bytes, now) is { } probe)
                {
                    bundler.Tell(client, probe, self);
                    hasProbed = true;
                }

                from = to;
            }
        }

        _replies.Clear();
        _last = default;
        return hasProbed;
    }

    static int SizeOf(ClientReply reply) =>
        (reply.WatchStamp == 0 ? 32 : 44) + (reply.Value?.Size ?? 0)
        + (reply.Error is { } error ? Encoding.UTF8.GetByteCount(error) : 0)
        + (reply.Failure is { } failure ? failure.Size + 16 : 0) + (reply.RefusalData?.Size ?? 0);
}
