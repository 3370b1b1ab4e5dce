using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>Decides which certificates may connect to one system, and reports denials and operator actions.</summary>
internal sealed class AccessControl(
    TlsSettings settings, DenyListFile denied, Func<Address?> ownAddress, ILoggingAdapter log, TimeProvider time)
{
    const int MaxShown = 200;

    static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);
    static readonly ConditionalWeakTable<ActorSystem, AccessControl> BySystem = [];

    readonly RefusalLog _denials = new(log, time);
    readonly ConcurrentDictionary<ConnectionGuard, bool> _open = [];
    readonly ConcurrentDictionary<ConnectionGuard, bool> _dialed = [];
    readonly ConcurrentDictionary<string, NodeId> _nodes = [];
    readonly ConcurrentDictionary<string, string?> _authorityByTag = [];
    readonly SerializerGate _serializers = new();
    volatile Refusal? _lastRefusal;

    public TlsRoleMode Mode => settings.Roles;

    public bool IsEnforced => Mode == TlsRoleMode.Enforce;

    /// <summary>Null until remoting has started.</summary>
    public Address? OwnAddress => ownAddress();

    public TimeProvider Time => time;

    /// <summary>The connections that this system has opened to peers that are not nodes. There are few.</summary>
    public IEnumerable<ConnectionGuard> Dialed => _dialed.Select(one => one.Key);

    /// <summary>For a client's error, which would otherwise say only that no node answers.</summary>
    public Refusal? RecentRefusal => _lastRefusal is { } last && time.GetElapsedTime(last.When) < Recent ? last : null;

    /// <summary>Null for a system without the adapter.</summary>
    public static AccessControl? Of(ActorSystem system) => BySystem.TryGetValue(system, out var found) ? found : null;

    public void Register(ActorSystem system) => BySystem.AddOrUpdate(system, this);

    public void AddNode(GroupId group, NodeId node) => _nodes[group.Value] = node;

    /// <summary>This system's node of the group, in whose name a denial is sent; null if it has none.</summary>
    public NodeId? NodeOf(string group) => _nodes.TryGetValue(group, out var node) ? node : null;

    /// <summary>
    /// Clients are often behind NAT, so only a node's certificate must name its host. Without <c>enforce</c> every
    /// certificate has a node's rights. With a secret, nodes name themselves, so a host would prove nothing.
    /// </summary>
    public bool ChecksHostOf(PeerIdentity peer) => settings.HasCertificates && !(IsEnforced && peer.IsRestricted);

    /// <summary>The secret that the client at this address has last used. Its token is of no other one.</summary>
    public string? AuthorityAt(Address dialed) =>
        HolderAddress.IsTagged(dialed) ? _authorityByTag.GetValueOrDefault(HolderAddress.TagIn(dialed)) : null;

    /// <inheritdoc cref="SerializerGate.Protect" />
    public void Protect(PayloadCodec codec) => _serializers.Protect(codec);

    /// <summary>Called for a state machine that needs a serializer which no restricted peer may reach.</summary>
    public void RefuseRestricted(string why) => _serializers.Yield(why, () =>
    {
        foreach (var guard in _open.Keys) CloseIfUnsafe(guard);
    });

    /// <summary>Why a valid certificate of the CA may not connect to the holder of <paramref name="own"/>.</summary>
    public string? WhyRefused(PeerIdentity peer, PeerIdentity own, Address? dialed)
    {
        if (denied.Reload(mayRemove: false).Keys.Contains(peer.Key))
        {
            DenialCounts.Add(peer, TlsRoleMode.Enforce);
            return $"the certificate {peer} is on the deny list.";
        }

        var why = peer switch
        {
            { Role: null } => peer.WhyNoRole,
            { IsRestricted: true } when own.IsRestricted =>
                $"neither the certificate {peer} nor {own} has the role node, and clients connect only to nodes.",
            _ when IsEnforced && dialed is not null && !HolderAddress.Suits(dialed, peer) =>
                $"the certificate {peer} is not that of the node or client that is expected at this address.",
            { IsRestricted: true } when _serializers.Admit(IsEnforced) is { } binding =>
                $"the certificate {peer} is not a node's, and {binding}",
            _ => null,
        };
        if (why is null) return null;
        DenialCounts.Add(peer, Mode);
        return Tolerates($"a connection would be refused: {why}") ? null : why;
    }

    /// <summary>False with <c>enforce</c>; otherwise logs what that would do.</summary>
    bool Tolerates(string consequence)
    {
        if (!IsEnforced) _denials.Warn($"With {TlsSettings.RolesKey} = enforce, {consequence}");
        return !IsEnforced;
    }

    /// <summary>Remembers why either side has refused a handshake with a node; null if neither has.</summary>
    public void OnDialed(Address dialed, string? refusal)
    {
        if (!HolderAddress.IsTagged(dialed) && (refusal is not null || dialed.Equals(_lastRefusal?.At)))
            _lastRefusal = refusal is null ? null : new Refusal(dialed, refusal, time.GetTimestamp());
    }

    public ConnectionGuard Guard(PeerIdentity peer, Address? dialed, IGuardedConnection connection)
    {
        var guard = new ConnectionGuard(this, peer, dialed, connection);
        _open[guard] = true;
        if (dialed is not null && peer.IsRestricted) _dialed[guard] = true;
        if (peer.IsRestricted) _authorityByTag[HolderAddress.TagOf(peer)] = peer.AuthorityName;
        // Both may have changed since the handshake read them.
        CloseIfDenied(guard, denied.Current);
        CloseIfUnsafe(guard);
        return guard;
    }

    public void Remove(ConnectionGuard guard)
    {
        _open.TryRemove(guard, out _);
        _dialed.TryRemove(guard, out _);
    }

    public void ApplyDenyList()
    {
        var list = denied.Reload(mayRemove: true);
        foreach (var guard in _open.Keys) CloseIfDenied(guard, list);
    }

    /// <summary>Closes each connection that was accepted because of a CA which is no longer trusted.</summary>
    /// <remarks>
    /// The chains are not validated again. That would also close the connections of expired certificates, and so turn
    /// a missed renewal into an outage of the whole group.
    /// </remarks>
    public void ApplyAuthorities(ImmutableHashSet<string> trustedKeys)
    {
        foreach (var guard in _open.Keys.Where(guard => !trustedKeys.IsSupersetOf(guard.Identity.AuthorityKeys)))
        {
            guard.Close("its certificate authority is no longer trusted");
            var removed = settings.HasCertificates
                ? $"a CA that was removed from {TlsSettings.AuthorityKey} = {SettingText.Of(settings.Authority)}"
                : $"{guard.Identity.AuthorityName}, which was removed from the list of secrets";
            _denials.Warn($"A connection is closed: the certificate {guard.Identity} is from {removed}. A peer that "
                + "has new credentials reconnects by itself.");
        }
    }

    public void Report(PeerIdentity peer, string what)
    {
        DenialCounts.Add(peer, Mode);
        var denial = $"denied to the certificate {peer}: {what}.";
        if (!Tolerates($"access would be {denial}")) _denials.Warn($"Access is {denial}");
    }

    /// <summary>Never rate-limited, or a flood of requests could hide one.</summary>
    public void LogAction(PeerIdentity peer, string address, string what) =>
        log.Info("Operator action: the certificate {0} at {1} requests {2}. It has {3}", peer,
            UnreadableFormat.Printable(address, MaxShown), what, peer.Key);

    void CloseIfDenied(ConnectionGuard guard, DenyList list)
    {
        if (!list.Keys.Contains(guard.Identity.Key)) return;
        guard.Close("its certificate is on the deny list");
        DenialCounts.Add(guard.Identity, TlsRoleMode.Enforce);
        _denials.Warn($"A connection is closed: the certificate {guard.Identity} is in {TlsSettings.DenyListKey} = "
            + $"{SettingText.Of(settings.DenyList)}.");
    }

    void CloseIfUnsafe(ConnectionGuard guard)
    {
        if (IsEnforced && guard.Identity.IsRestricted && _serializers.Refusal is { } why) guard.Close(why);
    }

    public sealed record Refusal(Address At, string Why, long When);
}
