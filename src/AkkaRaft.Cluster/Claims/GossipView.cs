using Akka.Cluster;

namespace AkkaRaft.Cluster.Claims;

/// <summary>Maps Raft node ids to the Akka.Cluster members that claim them by a role such as raft-node-3.</summary>
/// <param name="Nodes">Nodes with exactly one claim.</param>
/// <param name="Disputed">Ids with several claims, all ignored: any could be the mistake.</param>
/// <param name="Problems">Errors in the claims, in a stable order.</param>
internal sealed record GossipView(
    ImmutableSortedDictionary<NodeId, RaftClusterMember> Nodes, ImmutableSortedSet<NodeId> Disputed,
    ImmutableArray<string> Problems)
{
    public static readonly GossipView Empty =
        new(ImmutableSortedDictionary<NodeId, RaftClusterMember>.Empty, ImmutableSortedSet<NodeId>.Empty, []);

    public static GossipView Of(IEnumerable<ClusterPeer> peers, RaftClusterSettings settings)
    {
        var problems = new List<string>();
        var claims = new List<RaftClusterMember>();
        foreach (var peer in peers.Where(peer => Counts(peer, settings))
            .OrderBy(peer => peer.Address, StringComparer.Ordinal))
        {
            var (claimed, wrong) = ClaimOf(peer, settings);
            if (claimed is { } node)
                claims.Add(new RaftClusterMember(node, peer.Address, peer.Status, peer.IsReachable,
                    peer.Roles.Contains(settings.LearnerRole)));
            else problems.Add(wrong);
        }

        var nodes = ImmutableSortedDictionary.CreateBuilder<NodeId, RaftClusterMember>();
        var disputed = ImmutableSortedSet.CreateBuilder<NodeId>();
        foreach (var same in claims.GroupBy(claim => claim.Id).OrderBy(same => same.Key))
        {
            if (same.Count() == 1)
            {
                nodes.Add(same.Key, same.First());
                continue;
            }

            disputed.Add(same.Key);
            var members = same.Select(claim =>
                $"{claim.Address} ({claim.Status}{(claim.IsReachable ? "" : ", unreachable")})");
            problems.Add($"node {same.Key} is claimed by {same.Count()} cluster members, "
                + $"{string.Join(" and ", members)}: all of them are ignored until one is left. If one is the same "
                + "node at its old address, down that member; else give each node an id, and a role "
                + $"{settings.NodeRolePrefix}ID, of its own");
        }

        return new GossipView(nodes.ToImmutable(), disputed.ToImmutable(), [.. problems]);
    }

    // Exiting and Down members claim nothing: a new incarnation may already use the node id.
    static bool Counts(ClusterPeer peer, RaftClusterSettings settings) =>
        peer.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up or MemberStatus.Leaving
        && peer.Roles.Contains(settings.Role);

    static (NodeId? Node, string Problem) ClaimOf(ClusterPeer peer, RaftClusterSettings settings)
    {
        var naming = peer.Roles.Where(role => role.StartsWith(settings.NodeRolePrefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).ToList();
        var problem = naming.Count == 0
            ? $"it has the role {settings.Role} and none that begins with {settings.NodeRolePrefix}"
            : $"it claims several node ids, with the roles {string.Join(", ", naming)}";
        try
        {
            if (naming is [var role]) return (NodeId.Parse(role[settings.NodeRolePrefix.Length..]), "");
        }
        catch (FormatException wrong)
        {
            problem = $"its role {naming[0]} is not a valid node id: {wrong.Message.TrimEnd('.')}";
        }

        return (null, $"the cluster member at {peer.Address} is ignored: {problem}. Give it exactly one role "
            + $"{settings.NodeRolePrefix}ID in akka.cluster.roles, with the id of its node (akka.raft.node-id)");
    }
}
