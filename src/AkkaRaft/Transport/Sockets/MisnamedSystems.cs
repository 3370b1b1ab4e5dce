using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>
/// Tracks outbound connections whose peer has a different ActorSystem name than the one dialed. Such a peer drops all
/// messages without Akka.Remote notifying the sender, so the real name is read from the handshake.
/// </summary>
internal sealed class MisnamedSystems : ExtensionIdProvider<MisnamedSystems>, IExtension
{
    readonly ConcurrentDictionary<Listener, (Address Dialed, string Name)> _open = [];

    public static MisnamedSystems Of(ActorSystem system) => system.WithExtension<MisnamedSystems, MisnamedSystems>();

    public override MisnamedSystems CreateExtension(ExtendedActorSystem system) => new();

    /// <summary>The peer's real system name; null if it is the dialed one, or is not known.</summary>
    public string? NameAt(Func<Address, bool> isDialed) =>
        _open.FirstOrDefault(found => isDialed(found.Value.Dialed)).Value.Name;

    static string? NameIn(ByteString handshake) =>
        AkkaFrames.TryRead<Pdu.Frame>(handshake)?.Control?.Greeting?.Origin?.System;

    /// <summary>Wraps Akka's listener of an outbound connection.</summary>
    public sealed class Listener(MisnamedSystems all, Address dialed, IHandleEventListener inner) : IHandleEventListener
    {
        readonly Lock _gate = new();
        bool _isFirst = true;

        public void Notify(IHandleEvent ev)
        {
            if (_isFirst || ev is Disassociated) Note(ev);
            inner.Notify(ev);
        }

        // A disconnect may be reported on a different thread than the payloads.
        void Note(IHandleEvent ev)
        {
            lock (_gate)
            {
                if (_isFirst && ev is InboundPayload first && NameIn(first.Payload) is { } name
                    && name != dialed.System) all._open[this] = (dialed, name);
                else all._open.TryRemove(this, out _);
                _isFirst = false;
            }
        }
    }
}
