using Akka.Actor;

namespace AkkaRaft.Events;

/// <summary>
/// Something that happened at a node, published on its ActorSystem's EventStream:
/// <c>system.EventStream.Subscribe(actor, typeof(RaftEvent))</c> gets all events, <c>typeof(LeaderChanged)</c> only
/// those. Events of one node come in order. Nothing in AkkaRaft depends on them.
/// </summary>
public abstract record RaftEvent : INoSerializationVerificationNeeded, IPortableData
{
    /// <summary>The node's cluster.</summary>
    public ClusterId Cluster { get; init; }

    /// <summary>The node's group.</summary>
    public GroupId Group { get; init; }

    /// <summary>The node at which it happened.</summary>
    public NodeId Node { get; init; }

    /// <summary>When, by the node's wall clock.</summary>
    public DateTimeOffset At { get; init; }
}
