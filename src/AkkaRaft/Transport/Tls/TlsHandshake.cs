using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Transport;

/// <summary>
/// Turns a connection into a <see cref="TlsHandle"/>. No byte of Akka's protocol is sent or read before both ends have
/// accepted each other's certificate.
/// </summary>
internal sealed class TlsHandshake(AkkaTransport transport, TlsSettings settings, AccessControl access,
    SourceHostCheck sources, RefusalLog refusals, ILoggingAdapter log)
{
    /// <summary>The part of the handshake's time after which DNS is given up, so that the peer learns why.</summary>
    const double LookupShare = 0.8;

    const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <param name="below">The connection.</param>
    /// <param name="readWith">Directs the connection's events to a listener.</param>
    /// <param name="keyring">Has at least one entry.</param>
    /// <param name="peer">Names the peer, at the beginning of a sentence.</param>
    /// <param name="dialed">Null for an incoming connection.</param>
    /// <exception cref="InvalidAssociationException">One side refuses the other, or the connection has
    /// ended.</exception>
    public async Task<TlsHandle> Run(AssociationHandle below, Action<IHandleEventListener> readWith, Keyring keyring,
        string peer, Address? dialed)
    {
        var frames = new FrameStream(below, log);
        var tls = new SslStream(frames);
        var limit = transport.System.Scheduler.Advanced.ScheduleOnceCancelable(
            settings.HandshakeTimeout, () =>
                frames.Abort($"it did not answer within {TlsSettings.HandshakeTimeoutKey} = "
                    + $"{SettingText.Of(settings.HandshakeTimeout)}"));
        using var lookups = new CancellationTokenSource(settings.HandshakeTimeout * LookupShare, access.Time);
        string? problem = null;
        readWith(frames);
        try
        {
            (var identity, problem) = await Authenticate(tls, keyring, dialed).ConfigureAwait(false);
            if (problem is null && dialed is null && settings.CheckClientHost && access.ChecksHostOf(identity!)
                && await sources.Problem(tls.RemoteCertificate, below.RemoteAddress.Host, lookups.Token)
                    .ConfigureAwait(false) is { } ofHost)
                problem = !identity!.IsRestricted ? ofHost
                    : $"{ofHost} Until {TlsSettings.RolesKey} = enforce, issue every certificate with --host.";
            var theirs = await HandshakeResult.Exchange(tls, problem).ConfigureAwait(false);
            if (dialed is not null) access.OnDialed(dialed, problem ?? theirs);
            if (problem is not null) throw RefusedHere(peer, problem);
            if (theirs is not null) throw RefusedThere(peer, theirs);

            frames.Trust();
            var handle = new TlsHandle(below, frames, tls, transport, log);
            var guard = access.Guard(identity!, dialed, handle);
            _ = handle.Pump(guard, dialed is null ? null : MisnamedSystems.Of(transport.System));
            return handle;
        }
        catch (Exception failed)
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            below.Disassociate("the TLS handshake failed", log);
            if (failed is InvalidAssociationException) throw;
            // The peer may have given up while this side waited for DNS. That is no fault of its TLS.
            if (problem is not null) throw RefusedHere(peer, problem);
            if (dialed is not null && frames.IsPeerPlain) throw RefusedWithoutTls(peer, dialed);
            throw refusals.Refuse($"{peer} did not complete the TLS handshake: "
                + $"{frames.Why ?? failed.GetBaseException().Message.TrimEnd('.')}. It was stopped meanwhile, or does "
                + "not speak TLS as this one does: all nodes and clients need the secret or a token, or all need "
                + "certificates.");
        }
        finally
        {
            limit.Cancel();
        }
    }

    InvalidAssociationException RefusedHere(string peer, string problem) => refusals.Refuse(
        $"{peer} was refused: {problem} Nothing was sent to it or taken from it. If it belongs here, give it a "
        + $"{(settings.HasCertificates ? "certificate" : "token or the secret")} as docs/security.md says.");

    InvalidAssociationException RefusedThere(string peer, string problem) => refusals.Refuse(
        $"{peer} refuses this one: it says that {problem}" + (!settings.HasCertificates ? ""
            : $" Here {TlsSettings.CertificateKey} = {SettingText.Of(settings.Certificate)}; akkaraft certs explain "
                + "shows it."));

    InvalidAssociationException RefusedWithoutTls(string peer, Address dialed)
    {
        const string Why = "it has neither a secret nor certificates, and this process has connected with TLS. Give "
            + "both the same settings (docs/security.md).";
        access.OnDialed(dialed, Why);
        return refusals.Refuse($"{peer} refuses this one: {Why}");
    }

    // Returns who the peer is, and why it is refused. Without a problem, there is an identity.
    async Task<(PeerIdentity? Identity, string? Problem)> Authenticate(SslStream tls, Keyring keyring, Address? dialed)
    {
        var now = access.Time.GetUtcNow();
        var own = keyring.Of(dialed is null ? null : access.AuthorityAt(dialed));
        (PeerIdentity? Identity, string? Problem) peer = (null, "its certificate was not validated.");

        // Always accepts, because a rejection inside the handshake would not give the peer a reason. Run rejects it.
        bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            peer = Judge(certificate as X509Certificate2, chain, errors, own, dialed?.Host, now);
            return true;
        }

        ValueTask<SslServerAuthenticationOptions> Answer(
            SslStream stream, SslClientHelloInfo hello, object? state, CancellationToken cancellation)
        {
            own = keyring.Of(hello.ServerName);
            return ValueTask.FromResult(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = own.Context,
                ClientCertificateRequired = true,
                CertificateChainPolicy = own.Policy(now),
                RemoteCertificateValidationCallback = Validate,
                EnabledSslProtocols = Protocols,
                // A resumed session would not show the certificate again.
                AllowTlsResume = false,
            });
        }

        if (dialed is null)
        {
            await tls.AuthenticateAsServerAsync(Answer, state: null).ConfigureAwait(false);
        }
        else
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                // The peer may have several secrets, and must answer with this one.
                TargetHost = settings.HasCertificates ? dialed.Host.Trim('[', ']') : own.AuthorityName,
                ClientCertificateContext = own.Context,
                CertificateChainPolicy = own.Policy(now),
                RemoteCertificateValidationCallback = Validate,
                EnabledSslProtocols = Protocols,
                AllowTlsResume = false,
            }).ConfigureAwait(false);
        }

        return peer with { Problem = peer.Problem ?? access.WhyRefused(peer.Identity!, own.Identity, dialed) };
    }

    (PeerIdentity? Identity, string? Problem) Judge(X509Certificate2? shown, X509Chain? chain, SslPolicyErrors errors,
        TlsCertificates own, string? calledHost, DateTimeOffset now)
    {
        var identity = shown is null ? null
            : PeerIdentity.Of(shown, settings.SubjectRoles) with
            {
                AuthorityKeys = own.AuthorityKeysIn(chain!), AuthorityName = own.AuthorityName,
            };
        if (!settings.HasCertificates && shown is not null
            && errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
            return (identity, CertificateProblem.OfOtherSecret(shown, own));

        var host = identity is null || access.ChecksHostOf(identity) ? calledHost : null;
        if (host != calledHost) errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        return (identity, CertificateProblem.Of(shown, chain, errors, host, now, settings.Authority));
    }
}
