using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Addresses from an address book, or from an operator who moved members while there was no leader. They only help to
/// find a node: the configuration in the log decides.
/// </summary>
internal sealed class AddressHints
{
    /// <summary>Far more than a group has members.</summary>
    const int MaxHints = 256;

    readonly Dictionary<NodeId, string> _addresses = [];

    public IReadOnlyList<MovedMember> Moved { get; set; } = [];

    /// <summary>The node's hinted address. The address book takes precedence over an operator's move.</summary>
    public string? Of(NodeId node) => _addresses.TryGetValue(node, out var address) ? address : MovedTo(node);

    /// <summary>Records an address from the address book. An invalid one removes the hint.</summary>
    public void Set(NodeId node, string? address)
    {
        if (!RaftMember.IsAddress(address)) _addresses.Remove(node);
        else if (_addresses.Count < MaxHints || _addresses.ContainsKey(node)) _addresses[node] = address!;
    }

    public string? MovedTo(NodeId node)
    {
        // Runs for each message: a lambda would allocate.
        for (var i = 0; i < Moved.Count; i++)
        {
            if (Moved[i].Id == node) return Moved[i].To;
        }

        return null;
    }
}
