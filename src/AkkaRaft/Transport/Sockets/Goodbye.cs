using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>
/// Tells the peer of one connection that this ActorSystem shuts down. Akka.Remote means to, but mostly stops the actor
/// that should send it first. The peer then takes the end for a failure, and logs an error with a stack trace.
/// </summary>
internal sealed class Goodbye(ActorSystem system)
{
    // WireFormats.proto: AkkaProtocolMessage { instruction { commandType: DISASSOCIATE_SHUTTING_DOWN } }.
    static readonly ByteString ShuttingDown = ByteString.CopyFrom(0x12, 0x02, 0x08, 0x04);

    volatile bool _isSaid;

    /// <summary>For each payload: a second goodbye would be a dead letter at the peer.</summary>
    public void Note(ByteString written)
    {
        // Also DISASSOCIATE and DISASSOCIATE_QUARANTINED.
        if (written.Span is [0x12, 0x02, 0x08, 0x02 or 0x04 or 0x05]) _isSaid = true;
    }

    /// <summary>Before the connection is closed. It must carry Akka's protocol, not that of an adapter.</summary>
    public void SayIfDue(AssociationHandle handle)
    {
        if (!_isSaid && IsShuttingDown) handle.Write(ShuttingDown);
    }

    // Remoting shuts down after the user's actors have ended. Before that, a peer that was told so would drop
    // system messages that this system still waits for.
    bool IsShuttingDown => ((ExtendedActorSystem)system).Guardian is ActorRefWithCell { Underlying.IsTerminated: true };
}
