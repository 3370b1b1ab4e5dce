using System.Net;

namespace AkkaRaft.Settings;

/// <summary>Derives a node's id and address when all nodes share one configuration.</summary>
internal static class LocalMember
{
    /// <summary>The first label of the host name, in lower case as DNS has it.</summary>
    public static readonly NodeId NodeIdOfHost = new(Dns.GetHostName().Split('.')[0].ToLowerInvariant());

    /// <summary>
    /// The node's address in <c>members</c>. With auto-join, an unlisted node follows the members' pattern if each has
    /// its id as the first label of the same domain and port: <c>orders-0=orders-0.orders:4051</c>. Otherwise null.
    /// </summary>
    public static string? AddressOf(RaftSettings settings)
    {
        if (settings.Self is { } self) return self.Address;
        var endings = settings.Members.Select(EndingOf).Distinct().ToList();
        return settings.AutoJoin && endings is [{ } ending] ? settings.NodeId + ending : null;
    }

    static string? EndingOf(RaftMember member) =>
        member.Address.StartsWith(member.Id.Value, StringComparison.Ordinal)
        && member.Address[member.Id.Value.Length..] is ['.' or ':', ..] ending ? ending : null;
}
