using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>Validates the new addresses that an operator gives a stopped node, and stores them.</summary>
internal static class AddressChange
{
    public static void Store(OfflineStores stores, List<MovedMember> moved)
    {
        if (stores.Addresses is not { } file)
            throw new RaftStorageException("There is no folder for the addresses: the node's data is in "
                + $"{stores.DataPath}, and akka.raft.data-dir is empty. Nothing was changed. Name a folder there, the "
                + "same when the node is started.");
        if (FileErrors.Try(() => file.Store(moved)) is { } failure)
            throw new RaftStorageException(
                $"The addresses cannot be stored: {FileErrors.MessageOf(failure)}. The earlier "
                + $"addresses stay in force. {FileErrors.Remedy(failure)}", failure);
    }

    /// <summary>Returns the members whose address differs from that in the configuration.</summary>
    public static List<MovedMember> Plan(Configuration configuration, IReadOnlyCollection<RaftMember> members)
    {
        ArgumentNullException.ThrowIfNull(members);
        var addresses = configuration.Members.ToDictionary(member => member.Id, member => member.Address);
        var named = new HashSet<NodeId>();
        foreach (var (id, address) in members)
        {
            if (!addresses.ContainsKey(id))
            {
                throw Refused(
                    $"Node {id} is not a member in this node's log ({string.Join(", ", configuration.Members)}). "
                    + "Nothing was changed. Correct the name. Leave out a member that was added so recently that this "
                    + "node does not know it: it learns the addresses from the others.");
            }

            if (!RaftMember.IsAddress(address))
            {
                throw Refused($"\"{address}\" is not an address of a member. Nothing was changed. An address is "
                    + "host:port with a port from 1 to 65535, such as 10.0.0.1:4051.");
            }

            if (!named.Add(id)) throw Refused($"Node {id} is named twice. Nothing was changed. It has one address.");
            addresses[id] = address;
        }

        var shared = addresses.GroupBy(member => member.Value, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1);
        if (shared is not null)
        {
            var nodes = string.Join(" and ", shared.Select(member => member.Key));
            throw Refused($"Nodes {nodes} would both be at {shared.Key}. "
                + "Nothing was changed. Name the addresses of all members that have moved.");
        }

        return
        [
            .. configuration.Members.Where(member => member.Address != addresses[member.Id])
                .Select(member => new MovedMember(member.Id, member.Address, addresses[member.Id])),
        ];

        static ArgumentException Refused(string why) => new(why, nameof(members));
    }
}
