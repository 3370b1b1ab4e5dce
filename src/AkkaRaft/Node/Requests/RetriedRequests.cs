using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// The unanswered requests that their clients retry. A client cannot tell a slow node from a lost message, so a node
/// gets most retries when it has the least time for them. A retry therefore joins its first copy, and shares its reply.
/// </summary>
internal sealed class RetriedRequests
{
    readonly Dictionary<Key, PendingRequest> _unanswered = [];

    public void Add(PendingRequest request) => _unanswered[new Key(request.Client, request.RequestId)] = request;

    public void Remove(IActorRef client, long requestId)
    {
        if (_unanswered.Count > 0) _unanswered.Remove(new Key(client, requestId));
    }

    /// <summary>Whether an earlier copy is still unanswered, and now stands for this one too.</summary>
    public bool TryJoin(IActorRef client, ClientRequest copy)
    {
        if (!_unanswered.TryGetValue(new Key(client, copy.RequestId), out var first)) return false;
        first.Copies = first.Copies.With(RequestCopies.Of(copy.Retry));
        return true;
    }

    // Hashing or comparing an actor's whole path is expensive.
    readonly record struct Key(IActorRef Client, long RequestId)
    {
        public bool Equals(Key other) =>
            RequestId == other.RequestId && (ReferenceEquals(Client, other.Client) || Client.Equals(other.Client));

        public override int GetHashCode() => (int)(RequestId + Client.Path.Uid);
    }
}
