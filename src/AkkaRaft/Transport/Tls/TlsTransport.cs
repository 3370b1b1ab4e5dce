using System.Net;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaRaft.Settings;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Transport;

/// <summary>
/// The transport adapter that decides who may connect. It runs mutual TLS inside Akka.Remote's frames, and lets a
/// connection without TLS pass only if the <see cref="Keyring"/> allows that. Both kinds share one port.
/// </summary>
internal sealed class TlsTransport : AkkaTransport, IAssociationEventListener
{
    static readonly ConditionalWeakTable<ActorSystem, TlsTransport> BySystem = [];

    readonly AkkaTransport _below;
    readonly ExtendedActorSystem _system;
    readonly ILoggingAdapter _log;
    readonly TimeProvider _time;
    readonly RefusalLog _refusals;
    readonly PlainConnections _plain = new();
    readonly TaskCompletionSource<IAssociationEventListener> _upstream =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Set by Listen, which Akka.Remote calls first.
    Protection _protection = null!;
    AccessControl _access = null!;
    TlsHandshake _handshake = null!;
    CertificateWatch? _watch;
    bool _hasClientAddress;

    public TlsTransport(AkkaTransport below, ExtendedActorSystem system)
    {
        (_below, _system) = (below, system);
        _log = Logging.GetLogger(system, typeof(TlsTransport));
        _time = RaftSetup.Of(system).TimeProvider;
        _refusals = new RefusalLog(_log, _time);
        Config = below.Config ?? ConfigBelowAdapter(system);
        System = system;
        // A secret leaves the addresses as they are, so that a running cluster can adopt it.
        var hasCertificates = TlsSettings.NamedCertificates(system.Settings.Config).Count > 0;
        SchemeIdentifier = hasCertificates ? $"tls.{below.SchemeIdentifier}" : below.SchemeIdentifier;
    }

    /// <summary>Finds the addresses of a name in a certificate. Null: as the operating system does.</summary>
    public Func<string, Task<IPAddress[]>>? Names { get; init; }

    public override long MaximumPayloadBytes => _below.MaximumPayloadBytes;

    /// <summary>Null for a system without a secret or certificates.</summary>
    public static ICredentials? CredentialsOf(ActorSystem system) =>
        BySystem.TryGetValue(system, out var transport) ? transport._protection.Credentials : null;

    /// <summary>The hosts with which a system that has a secret is still connected without TLS.</summary>
    public static IReadOnlyList<string> PlainPeersOf(ActorSystem system) =>
        BySystem.TryGetValue(system, out var transport) && transport._protection.Credentials?.InUse.Entries.Count > 0
            ? transport._plain.Hosts
            : [];

    // Asynchronous, so that a refusal fails the task. If this threw, Akka.Remote would wait for its timeout.
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _protection = Protection.Open(_system.Settings.Config, Config, SecretSetting.Of(_system), _log, _time);
        _access = new AccessControl(_protection.Settings, _protection.Denied, () => _system.Provider.DefaultAddress,
            Logging.GetLogger(_system, typeof(AccessControl)), _time);
        _access.Register(_system);
        _handshake = new TlsHandshake(this, _protection.Settings, _access, new SourceHostCheck(Names), _refusals, _log);
        BySystem.AddOrUpdate(_system, this);

        var (address, listener) = await _below.Listen().ConfigureAwait(false);
        _hasClientAddress = ClientAddress.Is(address.Host);
        if (_protection.Credentials is { } credentials)
        {
            _watch = new CertificateWatch(credentials, _protection.Denied, _access, _plain, _log, _time);
            _watch.Start(_system);
        }

        _ = AcceptOnceStarted(listener);
        return (address.WithProtocol(SchemeIdentifier), _upstream);
    }

    public override bool IsResponsibleFor(Address remote) => _below.IsResponsibleFor(remote);

    public override Task<bool> ManagementCommand(object message) => _below.ManagementCommand(message);

    public override Task<bool> Shutdown()
    {
        _watch?.Dispose();
        return _below.Shutdown();
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (ClientAddress.Is(remoteAddress.Host))
            throw new InvalidAssociationException($"The client {remoteAddress} has disconnected.");
        try
        {
            var handle = await Dial(remoteAddress.WithProtocol(_below.SchemeIdentifier)).ConfigureAwait(false);
            return _hasClientAddress ? new NewIncarnation(handle, _log) : handle;
        }
        catch (Exception failed) when (failed is not InvalidAssociationException)
        {
            // Any failure ends only this association.
            throw new InvalidAssociationException(failed.Message, failed);
        }
    }

    public void Notify(IAssociationEvent ev)
    {
        if (ev is InboundAssociation { Association: var below }) _ = Admit(below);
    }

    // Akka's own adapters do not pass on the configuration of the transport that they wrap.
    static Config ConfigBelowAdapter(ActorSystem system)
    {
        var (all, transport) = (system.Settings.Config, system.Settings.Config.GetConfig(SocketSettings.Section));
        var isOurs = all.GetString(SocketSettings.TransportKey, "").StartsWith("AkkaRaft.", StringComparison.Ordinal);
        return isOurs ? ClientAddress.UnlessNamed(transport, system) : transport;
    }

    async Task AcceptOnceStarted(TaskCompletionSource<IAssociationEventListener> below)
    {
        await _upstream.Task.ConfigureAwait(false);
        below.TrySetResult(this);
    }

    async Task<AssociationHandle> Dial(Address remote)
    {
        var below = await _below.Associate(remote).ConfigureAwait(false);
        var (keyring, peer) = (_protection.Keyring, $"The system at {remote.Host}:{remote.Port}");
        // A tagged address belongs to the holder of a token, whose replies nobody else may get.
        if (keyring.Entries.Count > 0 && (!keyring.DialsPlain || HolderAddress.IsTagged(remote)))
            return await _handshake.Run(below, ReadWith, keyring, peer, remote).ConfigureAwait(false);

        var handle = new PlainHandle(below, _plain, _log) { OnAnswer = OnAnswer };
        _ = handle.Open(ReadWith);
        return handle;

        void ReadWith(IHandleEventListener listener) => below.ReadHandlerSource.TrySetResult(listener);

        void OnAnswer(bool demandsTls)
        {
            const string Why = "it accepts only TLS, and this process has connected without. Give this process the "
                + $"cluster's secret or a token, as the first entry of Raft:Secret or {SecretSetting.Variable}; or "
                + "its certificates, if the cluster uses those (docs/security.md).";
            _access.OnDialed(remote, demandsTls ? Why : null);
            if (demandsTls) _refusals.Warn($"{peer} refuses this one: {Why}");
        }
    }

    async Task Admit(AssociationHandle below)
    {
        try
        {
            var handle = await Accept(below).ConfigureAwait(false);
            (await _upstream.Task.ConfigureAwait(false)).Notify(new InboundAssociation(handle));
        }
        catch (Exception failed)
        {
            // Already logged, unless it was a probe.
            below.Disassociate("it was not admitted", _log);
            _log.Debug("No association with {0}: {1}", below.RemoteAddress, failed.Message);
        }
    }

    async Task<AssociationHandle> Accept(AssociationHandle below)
    {
        var host = CertificateProblem.AsAddress(below.RemoteAddress.Host)?.ToString() ?? below.RemoteAddress.Host;
        var peer = $"A connection from {host}";
        var first = new FirstFrame(below, _log);
        below.ReadHandlerSource.TrySetResult(first);
        var isTls = await BeginsWithTls(first, peer).ConfigureAwait(false);

        var keyring = _protection.Keyring;
        if (isTls && keyring.Entries.Count > 0)
            return await _handshake.Run(below, first.PassTo, keyring, peer, dialed: null).ConfigureAwait(false);
        if (!isTls && keyring.AcceptsPlain)
        {
            var handle = new PlainHandle(below, _plain, _log);
            _ = handle.Open(first.PassTo);
            return handle;
        }

        below.Write(FirstFrame.Mismatch);
        throw _refusals.Refuse(isTls
            ? $"{peer} was refused: it uses TLS, and this process has neither a secret nor certificates."
            : $"{peer} was refused: it does not use TLS. If it belongs here, give it a token or the secret, or a "
                + "certificate if the cluster uses those (docs/security.md).");
    }

    async Task<bool> BeginsWithTls(FirstFrame first, string peer)
    {
        var limit = _protection.Settings.HandshakeTimeout;
        try
        {
            return await first.IsTls.WaitAsync(limit).ConfigureAwait(false)
                ?? throw new InvalidAssociationException("It has sent nothing, like a probe of the port.");
        }
        catch (TimeoutException)
        {
            throw _refusals.Refuse($"{peer} was closed: it did not begin a handshake within "
                + $"{TlsSettings.HandshakeTimeoutKey} = {SettingText.Of(limit)}.");
        }
    }
}
