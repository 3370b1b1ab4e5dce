using Akka.Actor;
using Akka.Remote.Transport;
using AkkaRaft.Transport;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Tls;

/// <summary>
/// Adds mutual TLS to Akka.Remote: <c>akka.remote.dot-netty.tcp.applied-adapters = ["raft-tls"]</c>;
/// <c>hocon/tls.conf</c> has all keys. Unlike <c>enable-ssl</c> it trusts only the configured certificate authority
/// (CA), checks both hosts, reports a rejection to both sides, and never ends the ActorSystem.
/// </summary>
public sealed class TlsAdapterProvider : ITransportAdapterProvider
{
    /// <summary>Called by Akka.Remote.</summary>
    /// <param name="wrappedTransport">The transport below.</param>
    /// <param name="system">The ActorSystem of the remoting.</param>
    public AkkaTransport Create(AkkaTransport wrappedTransport, ExtendedActorSystem system) =>
        new TlsTransport(wrappedTransport, system);
}
