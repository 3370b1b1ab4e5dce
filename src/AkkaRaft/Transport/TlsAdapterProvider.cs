using Akka.Actor;
using Akka.Remote.Transport;
using AkkaRaft.Transport;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Tls;

/// <summary>
/// Adds mutual TLS to Akka.Remote, with a secret or with certificates, and refuses to listen beyond loopback without
/// either. <c>Raft.RemotingConfig()</c> installs it. Unlike <c>enable-ssl</c> it trusts only the cluster's own
/// certificate authority (CA), reports a rejection to both sides, and never ends the ActorSystem.
/// </summary>
public sealed class TlsAdapterProvider : ITransportAdapterProvider
{
    /// <summary>Called by Akka.Remote.</summary>
    /// <param name="wrappedTransport">The transport below.</param>
    /// <param name="system">The ActorSystem of the remoting.</param>
    public AkkaTransport Create(AkkaTransport wrappedTransport, ExtendedActorSystem system) =>
        new TlsTransport(wrappedTransport, system);
}
