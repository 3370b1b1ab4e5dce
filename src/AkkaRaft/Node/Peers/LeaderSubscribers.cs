using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Clients that recently asked for the leader, and are notified of the next one at once. Waiting for their next poll
/// would lengthen every failover.
/// </summary>
internal sealed class LeaderSubscribers
{
    /// <summary>The most subscribers. An evicted client polls again anyway.</summary>
    const int MaxSubscribers = 1000;

    /// <summary>How long a subscription lasts: longer than a successful search for a leader takes.</summary>
    static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    readonly List<(IActorRef Client, TimeSpan At)> _subscribers = [];

    public void Add(IActorRef client, TimeSpan now)
    {
        if (client.IsNobody()) return;
        _subscribers.RemoveAll(known => known.Client.Equals(client));
        if (_subscribers.Count == MaxSubscribers) _subscribers.RemoveAt(0);
        _subscribers.Add((client, now));
    }

    public IReadOnlyList<IActorRef> Take(TimeSpan now)
    {
        List<IActorRef> clients =
            [.. _subscribers.Where(known => now - known.At <= MaxAge).Select(known => known.Client)];
        _subscribers.Clear();
        return clients;
    }
}
