using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>Decides which certificates may connect to one system, and reports denials and operator actions.</summary>
internal sealed class AccessControl(
    TlsSettings settings, DenyListFile denied, Func<Address?> ownAddress, ILoggingAdapter log, TimeProvider time)
{
    static readonly ConditionalWeakTable<ActorSystem, AccessControl> BySystem = [];

    readonly RefusalLog _denials = new(log, time);

    public TlsRoleMode Mode => settings.Roles;

    public bool IsEnforced => Mode == TlsRoleMode.Enforce;

    /// <summary>Null until remoting has started.</summary>
    public Address? OwnAddress => ownAddress();

    public OpenConnections Connections { get; } = new();

    /// <summary>Null for a system without TLS.</summary>
    public static AccessControl? Of(ActorSystem system) => BySystem.TryGetValue(system, out var found) ? found : null;

    public void Register(ActorSystem system)
    {
        BySystem.AddOrUpdate(system, this);
        if (Mode != TlsRoleMode.Off) DenialCounts.Start(Mode);
    }

    /// <summary>
    /// Clients are often behind NAT, so only a node's certificate must name its host. Without <c>enforce</c> every
    /// certificate has a node's rights.
    /// </summary>
    public bool ChecksHostOf(PeerIdentity peer) => !(IsEnforced && peer.IsRestricted);

    /// <summary>Why a valid certificate of the CA may not connect to the holder of <paramref name="own"/>.</summary>
    public string? WhyRefused(PeerIdentity peer, PeerIdentity own)
    {
        if (denied.Reload().Keys.Contains(peer.Key))
        {
            DenialCounts.Add(peer, TlsRoleMode.Enforce);
            return $"the certificate {peer} is on the deny list.";
        }

        var why = Mode == TlsRoleMode.Off ? null : peer.WhyNoRole ?? (own.IsRestricted && peer.IsRestricted
            ? $"neither the certificate {peer} nor {own} has the role node, and clients connect only to nodes."
            : null);
        if (why is null) return null;
        DenialCounts.Add(peer, Mode);
        return Tolerates($"a connection would be refused: {why}") ? null : why;
    }

    /// <summary>False with <c>enforce</c>; otherwise logs what that would do.</summary>
    public bool Tolerates(string consequence)
    {
        if (!IsEnforced) _denials.Warn($"With {TlsSettings.RolesKey} = enforce, {consequence}");
        return !IsEnforced;
    }

    public ConnectionGuard Guard(PeerIdentity peer, Address? dialed, IGuardedConnection connection)
    {
        var guard = new ConnectionGuard(this, peer, dialed, connection);
        Connections.Add(guard);
        // The list may have changed since the handshake read it.
        CloseIfDenied(guard, denied.Current);
        return guard;
    }

    public void ApplyDenyList()
    {
        var list = denied.Reload();
        foreach (var guard in Connections.All) CloseIfDenied(guard, list);
    }

    public void Report(PeerIdentity peer, string what)
    {
        DenialCounts.Add(peer, Mode);
        var denial = $"denied to the certificate {peer}: {what}.";
        if (!Tolerates($"access would be {denial}")) _denials.Warn($"Access is {denial}");
    }

    /// <summary>Never rate-limited, or a flood of requests could hide one.</summary>
    public void LogAction(PeerIdentity peer, string? address, string what) =>
        log.Info("Operator action: the certificate {0} at {1} requests {2}. Its key is {3}.", peer, address, what,
            peer.Key);

    void CloseIfDenied(ConnectionGuard guard, DenyList list)
    {
        if (!list.Keys.Contains(guard.Identity.Key)) return;
        DenialCounts.Add(guard.Identity, TlsRoleMode.Enforce);
        _denials.Warn($"A connection is closed: the certificate {guard.Identity} is in {TlsSettings.DenyListKey} = "
            + $"{SettingText.Of(settings.DenyList)}.");
        guard.Close("its certificate is on the deny list");
    }
}
