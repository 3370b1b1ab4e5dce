using Akka.Actor;
using AkkaRaft.Collections;

namespace AkkaRaft.Node;

/// <summary>
/// The unanswered requests that their clients retry. A client cannot tell a slow node from a lost message, so a node
/// gets most retries when it has the least time for them. A retry therefore joins its first copy, and shares its reply.
/// </summary>
internal sealed class RetriedRequests
{
    // By client and request id. A client without such requests has no entry.
    readonly Dictionary<IActorRef, SequenceMap<PendingRequest>> _unanswered = new(ClientComparer.Instance);

    // Requests and replies come in batches of one client.
    (IActorRef? Client, SequenceMap<PendingRequest>? Requests) _last;

    public void Add(PendingRequest request)
    {
        if (Of(request.Client) is not { } requests)
        {
            _unanswered.Add(request.Client, requests = new());
            _last = (request.Client, requests);
        }

        requests.Set(request.RequestId, request);
    }

    public void Remove(IActorRef client, long requestId)
    {
        if (Of(client) is not { } requests || !requests.Remove(requestId) || requests.Count > 0) return;
        _unanswered.Remove(client);
        _last = default;
    }

    /// <summary>Whether an earlier copy is still unanswered, and now stands for this one too.</summary>
    public bool TryJoin(IActorRef client, in ClientRequest copy)
    {
        if (Of(client)?.Find(copy.RequestId) is not { } first) return false;
        first.Copies = first.Copies.With(RequestCopies.Of(copy.Retry));
        return true;
    }

    SequenceMap<PendingRequest>? Of(IActorRef client)
    {
        if (!ReferenceEquals(client, _last.Client)) _last = (client, _unanswered.GetValueOrDefault(client));
        return _last.Requests;
    }
}
