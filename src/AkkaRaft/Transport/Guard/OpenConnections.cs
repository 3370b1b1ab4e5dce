namespace AkkaRaft.Transport;

/// <summary>A system's connections, and who may use which address.</summary>
/// <remarks>
/// Akka.Remote sends all messages for an address over the newest connection that claims it, and a certificate names no
/// port. So a client on a node's host could take that node's place, or another client's. A node may claim any address,
/// and displaces a client that came first.
/// </remarks>
internal sealed class OpenConnections
{
    readonly Lock _lock = new();
    readonly HashSet<ConnectionGuard> _open = [];
    readonly Dictionary<string, (NodeId Node, HashSet<string> Members)> _groups = [];

    public IReadOnlyList<ConnectionGuard> All
    {
        get
        {
            lock (_lock) return [.. _open];
        }
    }

    public void Add(ConnectionGuard guard)
    {
        lock (_lock) _open.Add(guard);
    }

    public void Remove(ConnectionGuard guard)
    {
        lock (_lock) _open.Remove(guard);
    }

    /// <summary>This system's node of the group; null if it has none.</summary>
    public NodeId? NodeOf(string group)
    {
        lock (_lock) return _groups.TryGetValue(group, out var known) ? known.Node : null;
    }

    /// <summary>Reserves the <c>host:port</c> of a group's members for nodes.</summary>
    public void SetMembers(GroupId group, NodeId node, IEnumerable<string> addresses)
    {
        var members = addresses.ToHashSet(StringComparer.OrdinalIgnoreCase);
        lock (_lock) _groups[group.Value] = (node, members);
        Displace(members.Contains);
    }

    public void Claim(ConnectionGuard guard, string address, string own)
    {
        string? refusal = null;
        lock (_lock)
        {
            if (guard.Identity.IsRestricted) refusal = WhyTaken(guard, address, own);
            if (refusal is null) guard.Claimed = address;
        }

        if (refusal is not null) guard.DenyAddress($"it claims the address {address}, {refusal}");
        else if (!guard.Identity.IsRestricted) Displace(other => other == address);
    }

    string? WhyTaken(ConnectionGuard guard, string address, string own) =>
        address == own || _groups.Values.Any(group => group.Members.Contains(address)) ? "which is a member's"
        : _open.FirstOrDefault(other => other.Claimed == address && !other.Identity.IsSameHolder(guard.Identity))
            is { } holder ? $"which the certificate {holder.Identity} is using"
        : null;

    void Displace(Predicate<string> isOfNode)
    {
        foreach (var guard in All)
        {
            if (guard is { Identity.IsRestricted: true, Claimed: { } address } && isOfNode(address))
                guard.DenyAddress($"it uses the address {address}, which is a node's");
        }
    }
}
