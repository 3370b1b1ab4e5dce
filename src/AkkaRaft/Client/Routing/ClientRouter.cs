using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>Sends the messages of a client's actor, and tracks which node leads and whether it responds.</summary>
internal sealed class ClientRouter(RaftClientSettings settings, Func<NodeAddress, ICanTell> resolve, Bundler bundler,
    IActorRef client)
{
    public LeaderView View { get; } = new();

    public LeaderSearch Search { get; } = new(settings);

    public NodeAddress? AddressOf(NodeId node) => node == View.Leader ? View.Address : Search.AddressOf(node);

    /// <summary>The address of the one node that the operation is for; null if none, or if unknown.</summary>
    public NodeAddress? AddressOf(Operation operation) =>
        operation.Address ?? (operation.Node is { } node ? AddressOf(node) : null);

    // A silent leader may be dead. A request that is held back is certainly not applied, and can go to the next one.
    public bool MaySendToLeader(TimeSpan now) => View.Leader is not null && (Search.SilentAt is not { } at || now < at);

    /// <summary>An attempt at the current leader, which must be known.</summary>
    public Attempt NewAttempt(object message, TimeSpan now) =>
        new(View.Leader!.Value, View.Address!, View.Term, message, now);

    public void SendToLeader(object message, TimeSpan now)
    {
        Search.OnSent(now);
        Send(View.Address!, message);
    }

    public void Send(NodeAddress to, object message, bool wantsReply = true) =>
        bundler.Tell(resolve(to), message, wantsReply ? client : ActorRefs.NoSender);
}
