using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using AkkaRaft.Tls;

namespace AkkaRaft.Authorization;

/// <summary>Counts the denials of all systems in the process, by the peer's role and the mode.</summary>
internal static class DenialCounts
{
    const string NoRole = "none";

    // They start at zero, so that an alert sees the first denial.
    static readonly ConcurrentDictionary<(string Role, TlsRoleMode Mode), long> Counts = new(
        from role in (string[])["node", "operator", "client", NoRole]
        from mode in (TlsRoleMode[])[TlsRoleMode.Audit, TlsRoleMode.Enforce]
        select KeyValuePair.Create((role, mode), 0L));

    public static IEnumerable<Measurement<long>> All => Counts.Select(count => new Measurement<long>(count.Value,
        new("akkaraft.access.role", count.Key.Role),
        new("akkaraft.access.mode", count.Key.Mode == TlsRoleMode.Enforce ? "enforce" : "audit")));

    public static void Add(PeerIdentity peer, TlsRoleMode mode) =>
        Counts.AddOrUpdate((peer.Role?.Kind ?? NoRole, mode), 1, (_, count) => count + 1);
}
