using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>
/// Notifies the peer of one connection that this ActorSystem is shutting down. Akka.Remote tries to, but usually stops
/// the sending actor first. The peer then treats the disconnect as a failure, and logs a stack trace.
/// </summary>
internal sealed class ShutdownNotice(ActorSystem system)
{
    // WireFormats.proto: AkkaProtocolMessage { instruction { commandType: DISASSOCIATE_SHUTTING_DOWN } }.
    static readonly ByteString ShuttingDown = ByteString.CopyFrom(0x12, 0x02, 0x08, 0x04);

    volatile bool _isSent;

    /// <summary>Sees each outgoing payload, because a second notice would be a dead letter at the peer.</summary>
    public void Observe(ByteString written)
    {
        // Also DISASSOCIATE and DISASSOCIATE_QUARANTINED.
        if (written.Span is [0x12, 0x02, 0x08, 0x02 or 0x04 or 0x05]) _isSent = true;
    }

    /// <summary>Sends the notice before a close. The handle must carry Akka's protocol, not an adapter's.</summary>
    public void SendIfDue(AssociationHandle handle)
    {
        if (!_isSent && IsShuttingDown) handle.Write(ShuttingDown);
    }

    // Remoting shuts down after the user's actors have stopped. A peer that got the notice earlier would drop system
    // messages that this system is still waiting for.
    bool IsShuttingDown => ((ExtendedActorSystem)system).Guardian is ActorRefWithCell { Underlying.IsTerminated: true };
}
