using System.Collections.Concurrent;

namespace AkkaRaft.Transport;

/// <summary>The open connections of one system that have no TLS.</summary>
internal sealed class PlainConnections
{
    /// <summary>Keeps a status small, however many clients there are.</summary>
    const int MaxListed = 32;

    readonly ConcurrentDictionary<PlainHandle, bool> _open = new(ReferenceEqualityComparer.Instance);

    /// <summary>The hosts that were dialed, and those from which connections have come.</summary>
    public IReadOnlyList<string> Hosts => [.. _open
        .Select(open => open.Key.RemoteAddress.Host).Distinct().Order(StringComparer.Ordinal).Take(MaxListed)];

    public void Add(PlainHandle handle) => _open[handle] = true;

    public void Remove(PlainHandle handle) => _open.TryRemove(handle, out _);

    /// <summary>
    /// Closes the connections that neither keyring would make. So once a system dials with TLS, only the peers that
    /// still need plain connections have them.
    /// </summary>
    public void Apply(Keyring keyring, Keyring before)
    {
        foreach (var handle in _open.Keys.Where(handle => !Allows(keyring, handle) && !Allows(before, handle)))
            handle.Close("the secret now demands TLS");
    }

    static bool Allows(Keyring keyring, PlainHandle handle) =>
        handle.IsDialed ? keyring.DialsPlain : keyring.AcceptsPlain;
}
