using AkkaRaft.Storage;

namespace AkkaRaft;

/// <content>New addresses of members.</content>
public sealed partial class RaftOfflineNode
{
    /// <summary>
    /// Tells this node the members' new addresses. Use it when so many have moved that no leader can be elected for
    /// <see cref="RaftClient.MoveMember"/>: call it on each stopped member with the same list, then start them at their
    /// new addresses. Log, term and vote stay. The next leader writes the addresses to the log, and tells members that
    /// were left out.
    /// </summary>
    /// <param name="members">All moved members, this one included, with canonical addresses. Replaces the last list; an
    /// empty one restores the log's addresses.</param>
    /// <returns>What is stored afterwards, with <see cref="RaftOfflineReport.Moved"/>.</returns>
    /// <exception cref="ArgumentException">A node is no member, an address is invalid, or two are equal. Nothing was
    /// changed.</exception>
    /// <exception cref="RaftStorageException">The list cannot be stored. The last one counts.</exception>
    public RaftOfflineReport ChangeAddresses(params IReadOnlyCollection<RaftMember> members)
    {
        var moved = MovesOf(members);
        if (_stores.Addresses is not { } file)
        {
            throw new RaftStorageException("There is no place to keep the addresses: the node's data is in "
                + $"{_stores.Place}, and akka.raft.data-dir is empty. Nothing was changed. Name a folder there, the "
                + "same when the node is started.");
        }

        try
        {
            file.Store(moved);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new RaftStorageException($"The addresses cannot be stored: {FileErrors.Words(failure)}. The earlier "
                + $"addresses stay in force. {FileErrors.Remedy(failure)}",
                failure);
        }

        return Report;
    }

    /// <summary>The effect of <see cref="ChangeAddresses"/>: the members with new addresses.</summary>
    /// <param name="members">The moved members.</param>
    /// <exception cref="ArgumentException">A node is no member, an address is invalid, or two are equal.</exception>
    public IReadOnlyList<RaftMember> PlanAddresses(params IReadOnlyCollection<RaftMember> members) =>
        [.. MovesOf(members).Select(moved => new RaftMember(moved.Id, moved.To))];

    List<MovedMember> MovesOf(IReadOnlyCollection<RaftMember> members)
    {
        ArgumentNullException.ThrowIfNull(members);
        var configuration = _state.Configuration;
        var there = configuration.Members.ToDictionary(member => member.Id, member => member.Address);
        var named = new HashSet<NodeId>();
        foreach (var (id, address) in members)
        {
            if (!there.ContainsKey(id))
            {
                throw Refused(
                    $"Node {id} is no member that the log here knows ({string.Join(", ", configuration.Members)}). "
                    + "Nothing was changed. Correct the name. Leave out a member that was added so lately that this "
                    + "node does not know it: it learns the addresses from the others.");
            }

            if (!RaftMember.IsAddress(address))
            {
                throw Refused($"\"{address}\" is no address of a member. Nothing was changed. An address is "
                    + "host:port with a port from 1 to 65535, such as 10.0.0.1:4051.");
            }

            if (!named.Add(id)) throw Refused($"Node {id} is named twice. Nothing was changed. It has one address.");
            there[id] = address;
        }

        var shared = there.GroupBy(member => member.Value, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1);
        if (shared is not null)
        {
            var nodes = string.Join(" and ", shared.Select(member => member.Key));
            throw Refused($"Nodes {nodes} would both be at {shared.Key}. "
                + "Nothing was changed. Name the addresses of all members that have moved.");
        }

        return
        [
            .. configuration.Members.Where(member => member.Address != there[member.Id])
                .Select(member => new MovedMember(member.Id, member.Address, there[member.Id])),
        ];

        static ArgumentException Refused(string why) => new(why, nameof(members));
    }

    // A newer address in the log wins.
    IReadOnlyList<RaftMember> Moved(Configuration configuration)
    {
        var moved = (_stores.Addresses?.Moved ?? [])
            .Where(member => configuration.Find(member.Id)?.Address == member.From)
            .Select(member => new RaftMember(member.Id, member.To));
        return _moved.SequenceEqual(moved) ? _moved : _moved = [.. moved];
    }
}
