using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Clients that asked for the leader lately, and hear of the next one at once. Waiting until they ask again would
/// lengthen every fail-over.
/// </summary>
internal sealed class LeaderSubscribers
{
    /// <summary>Forgotten clients ask again anyway.</summary>
    const int MaxSubscribers = 1000;

    /// <summary>Longer than a search for a leader lasts, if there is one.</summary>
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
