using System.Security.Cryptography;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>A connection of a system with a <see cref="ClientAddress"/>. Its handshake names a new UID.</summary>
/// <remarks>
/// When a known incarnation connects again, Akka.Remote only reads that connection, and dials the peer to reply. A
/// client that cannot be dialed would never get another answer. A new incarnation gets its replies over its own
/// connection, from nodes of every release. The UID orders only system messages, which such a client does not send.
/// </remarks>
internal sealed class NewIncarnation : AssociationHandle
{
    readonly AssociationHandle _below;
    readonly ILoggingAdapter _log;
    volatile bool _hasWritten;

    public NewIncarnation(AssociationHandle below, ILoggingAdapter log)
        : base(below.LocalAddress, below.RemoteAddress)
    {
        (_below, _log) = (below, log);
        ReadHandlerSource = below.ReadHandlerSource;
    }

    public override bool Write(ByteString payload)
    {
        if (_hasWritten) return _below.Write(payload);
        if (AkkaFrames.TryRead<Pdu.Frame>(payload) is { Control.Greeting: { } greeting } handshake)
        {
            greeting.Uid = (ulong)RandomNumberGenerator.GetInt32(1, int.MaxValue);
            payload = handshake.ToByteString();
        }

        return _hasWritten = _below.Write(payload);
    }

    [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
    public override void Disassociate() => _below.Disassociate("the association over it was ended", _log);
}
