using System.Net;
using System.Net.Security;
using System.Runtime.CompilerServices;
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
/// A transport adapter that runs mutual TLS inside Akka.Remote's frames. No byte of Akka's protocol is sent or read
/// before both ends have accepted each other's certificate.
/// </summary>
internal sealed class TlsTransport : AbstractTransportAdapter, IAssociationEventListener
{
    /// <summary>This adapter's part of an address, as in <c>akka.tls.tcp://</c>.</summary>
    public const string Scheme = "tls";

    /// <summary>The part of the handshake's time after which DNS is given up, so that the peer learns why.</summary>
    const double LookupShare = 0.8;

    static readonly SchemeAugmenter Augmenter = new(Scheme);
    static readonly ConditionalWeakTable<ActorSystem, CertificateFiles> Opened = [];

    readonly ExtendedActorSystem _system;
    readonly ILoggingAdapter _log;
    readonly TimeProvider _time;
    readonly RefusalLog _refusals;

    CertificateFiles? _files;
    AccessControl? _access;
    CertificateWatch? _watch;
    SourceHostCheck? _sources;
    Task<IAssociationEventListener>? _upstream;

    public TlsTransport(AkkaTransport below, ExtendedActorSystem system)
        : base(below)
    {
        _system = system;
        _log = Logging.GetLogger(system, typeof(TlsTransport));
        _time = RaftSetup.Of(system).TimeProvider;
        _refusals = new RefusalLog(_log, _time);
        Config = below.Config;
        System = system;
    }

    /// <summary>Finds the addresses of a name in a certificate. Null: as the operating system does.</summary>
    public Func<string, Task<IPAddress[]>>? Names { get; init; }

    protected override SchemeAugmenter SchemeAugmenter => Augmenter;

    CertificateFiles Files => _files ?? throw new InvalidOperationException("The transport does not listen yet.");

    AccessControl Access => _access ?? throw new InvalidOperationException("The transport does not listen yet.");

    /// <summary>The system's certificate files; null for a system without TLS.</summary>
    public static CertificateFiles? FilesOf(ActorSystem system) =>
        Opened.TryGetValue(system, out var files) ? files : null;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        try
        {
            var settings = TlsSettings.Create(_system.Settings.Config);
            _files = CertificateFiles.Open(settings, OwnHost(), _log, _time);
            Opened.AddOrUpdate(_system, _files);
            var log = Logging.GetLogger(_system, typeof(AccessControl));
            var denied = DenyListFile.Open(settings.DenyList, _files.Current.Identity, log);
            _access = new AccessControl(settings, denied, () => _system.Provider.DefaultAddress, log, _time);
            _access.Register(_system);
            _watch = new CertificateWatch(_files, denied, _access, _log, _time);
            _sources = new SourceHostCheck(Names);
            return base.Listen();
        }
        catch (RaftSettingsException refusal)
        {
            // If this threw, Akka.Remote would wait for its timeout.
            return Task.FromException<(Address, TaskCompletionSource<IAssociationEventListener>)>(refusal);
        }
    }

    public override Task<bool> Shutdown()
    {
        _watch?.Dispose();
        return base.Shutdown();
    }

    public void Notify(IAssociationEvent ev)
    {
        if (ev is InboundAssociation { Association: var below }) _ = Admit(below);
    }

    protected override Task<IAssociationEventListener> InterceptListen(Address listenAddress,
        Task<IAssociationEventListener> listenerTask)
    {
        _upstream = listenerTask;
        _watch!.Start(_system);
        return Task.FromResult<IAssociationEventListener>(this);
    }

    protected override void InterceptAssociate(Address remoteAddress,
        TaskCompletionSource<AssociationHandle> statusPromise) => _ = Connect(remoteAddress, statusPromise);

    async Task Connect(Address remote, TaskCompletionSource<AssociationHandle> promise)
    {
        try
        {
            var below = await WrappedTransport.Associate(remote).ConfigureAwait(false);
            promise.TrySetResult(await Secure(below, $"The system at {remote.Host}:{remote.Port}", remote)
                .ConfigureAwait(false));
        }
        catch (InvalidAssociationException failed)
        {
            promise.TrySetException(failed);
        }
        catch (Exception failed)
        {
            // Any failure ends only this association.
            promise.TrySetException(new InvalidAssociationException(failed.Message, failed));
        }
    }

    async Task Admit(AssociationHandle below)
    {
        try
        {
            var peer = CertificateProblem.AsAddress(below.RemoteAddress.Host)?.ToString() ?? below.RemoteAddress.Host;
            var handle = await Secure(below, $"A connection from {peer}", dialed: null).ConfigureAwait(false);
            (await _upstream!.ConfigureAwait(false)).Notify(new InboundAssociation(handle));
        }
        catch (Exception failed)
        {
            // Already logged, unless it was a probe.
            _log.Debug("No association with {0}: {1}", below.RemoteAddress, failed.Message);
        }
    }

    /// <summary>Runs the handshake. <paramref name="dialed"/> is null for an incoming connection.</summary>
    /// <exception cref="InvalidAssociationException">One side refuses the other, or the connection has
    /// ended.</exception>
    async Task<TlsHandle> Secure(AssociationHandle below, string peer, Address? dialed)
    {
        var settings = Files.Settings;
        var frames = new FrameStream(below, _log);
        var tls = new SslStream(frames);
        var limit = _system.Scheduler.Advanced.ScheduleOnceCancelable(
            settings.HandshakeTimeout, () =>
                frames.Abort($"it did not answer within {TlsSettings.HandshakeTimeoutKey} = "
                    + $"{SettingText.Of(settings.HandshakeTimeout)}"));
        using var lookups = new CancellationTokenSource(settings.HandshakeTimeout * LookupShare, _time);
        string? problem = null;
        below.ReadHandlerSource.TrySetResult(frames);
        try
        {
            (var identity, problem) = await Authenticate(tls, dialed).ConfigureAwait(false);
            if (problem is null && dialed is null && settings.CheckClientHost && Access.ChecksHostOf(identity!)
                && await _sources!.Problem(tls.RemoteCertificate, below.RemoteAddress.Host, lookups.Token)
                    .ConfigureAwait(false) is { } ofHost)
                problem = !identity!.IsRestricted ? ofHost
                    : $"{ofHost} Until {TlsSettings.RolesKey} = enforce, issue every certificate with --host.";
            var theirs = await HandshakeResult.Exchange(tls, problem).ConfigureAwait(false);
            if (dialed is not null) Access.OnDialed(dialed, problem ?? theirs);
            if (problem is not null) throw RefusedHere(peer, problem);
            if (theirs is not null)
                throw Refused($"{peer} refuses this one: it says that {theirs} Here {TlsSettings.CertificateKey} = "
                    + $"{SettingText.Of(settings.Certificate)}; akkaraft certs explain shows it.");

            frames.Trust();
            var handle = new TlsHandle(below, frames, tls, MaximumPayloadBytes, _log, new ShutdownNotice(_system));
            var guard = Access.Guard(identity!, dialed, handle);
            _ = handle.Pump(guard, dialed is null ? null : MisnamedSystems.Of(_system));
            return handle;
        }
        catch (Exception failed)
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            below.Disassociate("the TLS handshake failed", _log);
            if (failed is InvalidAssociationException || (dialed is null && frames.WasProbe)) throw;
            // The peer may have given up while this side waited for DNS. That is no fault of its TLS.
            if (problem is not null) throw RefusedHere(peer, problem);
            throw Refused($"{peer} did not complete the TLS handshake: "
                + $"{frames.Why ?? failed.GetBaseException().Message.TrimEnd('.')}. It was stopped meanwhile, or does "
                + "not speak TLS as this one does: all nodes and clients need hocon/tls.conf.");
        }
        finally
        {
            limit.Cancel();
        }
    }

    InvalidAssociationException RefusedHere(string peer, string problem) => Refused($"{peer} was refused: {problem} "
        + "Nothing was sent to it or taken from it. If it belongs here, give it a certificate as docs/security.md "
        + "says.");

    InvalidAssociationException Refused(string why)
    {
        _refusals.Warn(why);
        return new InvalidAssociationException(why);
    }

    // Returns who the peer is, and why it is refused. Without a problem, there is an identity.
    async Task<(PeerIdentity? Identity, string? Problem)> Authenticate(SslStream tls, Address? dialed)
    {
        var calledHost = dialed?.Host;
        var (own, now, authority) = (Files.Current, _time.GetUtcNow(), Files.Settings.Authority);
        (PeerIdentity? Identity, string? Problem) peer = (null, "its certificate was not validated.");

        // Always accepts, because a rejection inside the handshake would not give the peer a reason. Secure rejects it.
        bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            var shown = certificate as X509Certificate2;
            var identity = shown is null ? null : PeerIdentity.Of(shown, Files.Settings.SubjectRoles)
                with { AuthorityKeys = own.AuthorityKeysIn(chain!) };
            var host = identity is null || Access.ChecksHostOf(identity) ? calledHost : null;
            if (host != calledHost) errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
            peer = (identity, CertificateProblem.Of(shown, chain, errors, host, now, authority));
            return true;
        }

        if (calledHost is null)
        {
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = own.Context,
                ClientCertificateRequired = true,
                CertificateChainPolicy = own.Policy(now),
                RemoteCertificateValidationCallback = Validate,
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                // A resumed session would not show the certificate again.
                AllowTlsResume = false,
            }).ConfigureAwait(false);
        }
        else
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = calledHost.Trim('[', ']'),
                ClientCertificateContext = own.Context,
                CertificateChainPolicy = own.Policy(now),
                RemoteCertificateValidationCallback = Validate,
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                AllowTlsResume = false,
            }).ConfigureAwait(false);
        }

        return peer with { Problem = peer.Problem ?? Access.WhyRefused(peer.Identity!, own.Identity, dialed) };
    }

    string OwnHost()
    {
        var tcp = _system.Settings.Config.GetConfig(SocketSettings.Section);
        var known = tcp.GetString("public-hostname", "");
        return known.Length > 0 ? known : tcp.GetString("hostname", "");
    }
}
