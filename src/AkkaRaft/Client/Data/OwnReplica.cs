using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>How a node tells the client in its process whether to try it before the leader.</summary>
internal sealed class OwnReplica(RaftMember member)
{
    public NodeId Id => member.Id;

    public string Address => member.Address;

    /// <summary>Whether the node runs no handlers, so that even local reads must go to the leader.</summary>
    public bool IsInStandby
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>False while the node starts, knows no leader, or runs another build than the leader.</summary>
    public bool HasLeadersBuild
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// The node's actor while it expects to answer promptly; otherwise null. This is only a hint for routing: the node
    /// confirms each read with a majority, whatever it has said here.
    /// </summary>
    public IActorRef? Serving
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }
}
