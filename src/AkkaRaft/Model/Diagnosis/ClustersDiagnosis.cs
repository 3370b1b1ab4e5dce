namespace AkkaRaft.Model;

/// <summary>Finds nodes that share a cluster name and a group, but not a log.</summary>
internal static class ClustersDiagnosis
{
    public const string InsteadOfBootstrap =
        "If the node is an initial member of that cluster, it only has to wait for the leader, provided that "
        + "akka.raft.members is the list that the cluster was bootstrapped with. Else empty its folder, start it with "
        + "akka.raft.join = on, and add it as a member. For a separate cluster, choose another "
        + "cluster id. If that cluster was a mistake and is gone, restart this node.";

    public const string ToMerge =
        "Decide which cluster to keep, and stop the nodes of the other; take a backup first if it has writes that you "
        + "need. Then empty their folders, start them with akka.raft.join = on, and add them as members. On the nodes "
        + "that you keep, akka.raft.members must stay the list that the cluster was bootstrapped with.";

    /// <summary>The finding that there are two clusters; null if nothing shows a second one.</summary>
    public static RaftAnswer? Of(GroupEvidence group)
    {
        var nodes = group.Answers.Select(answer => answer.Status).ToList();
        var leaders = group.Answers.Where(answer => answer.Commit?.MajorityHeardAgo <= answer.ElectionTimeoutMin)
            .Select(answer => answer.Status).ToList();
        var hasTwoLeaders = leaders.Exists(one => leaders.Exists(other => one != other && AreUnrelated(one, other)));
        if (!hasTwoLeaders && Lists(nodes) < 2 && nodes.TrueForAll(node => node.Bootstrap.OtherCluster is null))
            return null;

        var withData = nodes.FindAll(node => node.LastEntry != EntryId.Zero);
        var haveData = hasTwoLeaders || Lists(withData) > 1
            || withData.Exists(node => node.Bootstrap.OtherCluster is not null);
        return new RaftAnswer(
            haveData ? "There are two clusters of this name." : "The nodes are set up as two clusters of this name.",
            [new RaftFinding(RaftCause.TwoClusters,
                haveData
                    ? "Each has a log of its own, and neither sees the writes of the other."
                    : "They have different lists of initial members, and refuse each other's messages.",
                ToMerge, [.. nodes.Select(node => new RaftEvidence(node.Node, Fact(node)))])]);
    }

    static int Lists(List<RaftStatus> nodes) =>
        nodes.Select(node => node.Bootstrap.Checksum).OfType<uint>().Distinct().Count();

    // Nodes answer at different moments, so two leaders of one cluster may answer around an election. But those differ
    // in their terms, and share a recovery epoch and a member's storage id.
    static bool AreUnrelated(RaftStatus one, RaftStatus other) =>
        one.Term == other.Term || (one.Configuration is { } here && other.Configuration is { } there
            && (here.RecoveryMark != there.RecoveryMark || (Storages(here).Any() && Storages(there).Any()
                && !Storages(here).Intersect(Storages(there)).Any())));

    static IEnumerable<StorageId> Storages(RaftConfiguration configuration) =>
        configuration.Members.Select(member => member.Storage).OfType<StorageId>();

    static string Fact(RaftStatus node) =>
        (node.Role == RaftRole.Leader ? $"leads term {node.Term}"
            : node.Leader is { } leader ? $"follows node {leader} in term {node.Term}"
            : "knows no leader")
        + (node.LastEntry == EntryId.Zero ? "; its log is empty" : $"; its log ends at {node.LastEntry}")
        + (node.Configuration is { } known ? $"; members {Phrase.Names(known.Members.Select(one => one.Id))}" : "")
        + (node.Bootstrap.Checksum is { } checksum ? $"; its initial members have checksum {checksum:x8}" : "")
        + (node.Bootstrap.OtherCluster is { } other ? $"; it refuses node {other.Id} at {other.Address}" : "");
}
