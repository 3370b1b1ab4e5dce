using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using AkkaRaft.Tls;

namespace AkkaRaft.Authorization;

/// <summary>Counts the denials of all systems in the process, by the peer's role and the mode.</summary>
internal static class DenialCounts
{
    const string NoRole = "none";

    static readonly ConcurrentDictionary<(string Role, TlsRoleMode Mode), long> Counts = [];

    public static IEnumerable<Measurement<long>> All => Counts.Select(count => new Measurement<long>(count.Value,
        new("akkaraft.access.role", count.Key.Role),
        new("akkaraft.access.mode", count.Key.Mode == TlsRoleMode.Enforce ? "enforce" : "audit")));

    /// <summary>Starts the counts at zero, so that an alert sees the first denial.</summary>
    public static void Start(TlsRoleMode mode)
    {
        foreach (var role in (string[])["node", "operator", "client", NoRole]) Counts.TryAdd((role, mode), 0);
    }

    public static void Add(PeerIdentity peer, TlsRoleMode mode) =>
        Counts.AddOrUpdate((peer.Role?.Kind ?? NoRole, mode), 1, (_, count) => count + 1);
}
