namespace AkkaRaft.Model;

/// <summary>Combines the explanations of all nodes into a diagnosis. Pure.</summary>
internal static class Diagnosis
{
    public static RaftDiagnosis Of(IEnumerable<RaftExplanation> answers, IEnumerable<RaftSilentNode> silent)
    {
        var evidence = new GroupEvidence([.. answers.OrderBy(answer => answer.Status.Node)],
            [.. silent.OrderBy(node => node.Node)]);
        // With two clusters, evidence about votes and majorities is meaningless.
        var noLeader = ClustersDiagnosis.Of(evidence) ?? JoinDiagnosis.Of(evidence) ?? LeaderDiagnosis.Of(evidence);
        return new RaftDiagnosis(noLeader, CommitDiagnosis.Of(evidence, noLeader), evidence.Answers, evidence.Silent)
            { OddNodes = NodesDiagnosis.Of(evidence, noLeader) };
    }

    /// <summary>The members, as the node with the latest log knows them; null if none does.</summary>
    public static RaftConfiguration? MembersOf(IEnumerable<RaftExplanation> answers) =>
        answers.Select(answer => answer.Status).Where(status => status.Configuration is not null)
            .OrderBy(status => status.Configuration!.Members.Count > 0).ThenBy(status => status.Term)
            .ThenBy(status => status.LastEntry.Index).LastOrDefault()?.Configuration;

    /// <summary>What the latest comparison of the replicas has found. A node that lags reports an older one.</summary>
    public static RaftDivergence? DivergenceIn(IEnumerable<RaftExplanation> answers) =>
        answers.Select(answer => answer.Status.StateCheck).MaxBy(check => check.CheckedAt)?.Divergence;

    /// <summary>The failure that a silent node reported to its peers, unless one of them has heard it since.</summary>
    public static string? WhyStopped(NodeId node, IEnumerable<RaftExplanation> answers) => answers
        .SelectMany(answer => answer.Status.Peers).Where(peer => peer.Node == node && peer.HeardAgo is not null)
        .MinBy(peer => peer.HeardAgo)?.WhyStopped;
}

/// <summary>The input of each diagnosis: the nodes' explanations, and the nodes that did not answer.</summary>
internal sealed class GroupEvidence
{
    public GroupEvidence(IReadOnlyList<RaftExplanation> answers, IReadOnlyList<RaftSilentNode> silent)
    {
        Answers = answers;
        Silent = silent;
        // The node with the latest log knows the configuration best. If none knows any, all nodes count as voters.
        var best = answers.Where(answer => answer.Voters.Count > 0).OrderBy(answer => answer.Status.Term)
            .ThenBy(answer => answer.Status.LastEntry.Index).LastOrDefault();
        Quorum = best?.Quorum
            ?? RaftExplanation.QuorumOf(
                [.. answers.Select(answer => answer.Status.Node).Concat(silent.Select(node => node.Node)).Order()], []);
        Leader = answers.Where(answer => answer.Commit is not null).MaxBy(answer => answer.Status.Term);
    }

    public IReadOnlyList<RaftExplanation> Answers { get; }

    public IReadOnlyList<RaftSilentNode> Silent { get; }

    /// <summary>The voters; in a joint configuration, both the old and the new ones.</summary>
    public IReadOnlyList<NodeId> Voters => Quorum.Voters;

    public Quorum Quorum { get; }

    /// <summary>The node that calls itself leader, in the latest term; or null.</summary>
    public RaftExplanation? Leader { get; }

    /// <summary>Voters that take part.</summary>
    public IEnumerable<RaftExplanation> Active =>
        Answers.Where(answer => Voters.Contains(answer.Status.Node) && TakesPart(answer));

    public bool IsSilent(NodeId node) => Silent.Any(silent => silent.Node == node);

    public RaftExplanation? Of(NodeId node) => Answers.FirstOrDefault(answer => answer.Status.Node == node);

    public static bool TakesPart(RaftExplanation answer) =>
        answer.WhyStopped is null && answer.Status.Role is not (RaftRole.Recovering or RaftRole.Stopping);

    /// <summary>Evidence about a silent node: which peer last heard from it, and any failure it reported.</summary>
    public IEnumerable<RaftEvidence> SilenceOf(NodeId node)
    {
        var asked = Silent.FirstOrDefault(silent => silent.Node == node);
        var where = asked is null ? "" : $" at {asked.Address}";
        var heard = Answers.SelectMany(answer => answer.Status.Peers.Where(peer => peer.Node == node)
            .Select(peer => (By: answer.Status.Node, peer.HeardAgo))).ToList();
        var last = heard.Where(other => other.HeardAgo is not null).OrderBy(other => other.HeardAgo).FirstOrDefault();
        yield return new RaftEvidence(node, $"does not answer{where}" + (
            last.HeardAgo is { } ago ? $"; node {last.By} heard it last, {Phrase.Time(ago)} ago"
            : heard.Count > 0 ? $"; {Phrase.Nodes(heard.Select(other => other.By))} never heard it since starting"
            : ""));
        if (Diagnosis.WhyStopped(node, Answers) is { } why) yield return new RaftEvidence(node, $"said last: {why}");
    }
}
