namespace AkkaRaft.Model;

/// <summary>Why nodes with auto-join have no leader, where the rules of elections would mislead.</summary>
internal static class JoinDiagnosis
{
    /// <summary>The finding that the group waits for its bootstrap or for a recovery; else null.</summary>
    public static RaftAnswer? Of(GroupEvidence group)
    {
        if (group.Leader is not null) return null;
        var nodes = group.Answers.Select(answer => answer.Status).ToList();
        if (Diagnosis.MembersOf(group.Answers) is { Members.Count: > 0 }) return LostMajority(group, nodes);
        var waiting = nodes.FindAll(node => node.Bootstrap.Waiting is not null);
        return waiting.Count == 0 ? null : new RaftAnswer("There is no leader.",
        [
            new RaftFinding(RaftCause.NodeWaitsToJoin, "No node that answers has data.",
                waiting.TrueForAll(node => node.Bootstrap.IsNewGroup)
                    ? "Start all initial members, and let them reach each other before they are ready."
                    : "Start the nodes with data. If their storage is lost, run recover on a survivor or restore a "
                    + "backup (docs/restore.md). To start without data, empty all folders and restart all nodes.",
                [.. waiting.Select(node => new RaftEvidence(node.Node, node.Bootstrap.Waiting!)),
                    .. group.Silent.SelectMany(silent => group.SilenceOf(silent.Node))]),
        ]);
    }

    /// <summary>Whether a majority has lost its data, by the configuration of the latest surviving log.</summary>
    static RaftAnswer? LostMajority(GroupEvidence group, List<RaftStatus> nodes)
    {
        var survivors = group.Answers.Where(answer => answer.Status.Configuration is { Members.Count: > 0 })
            .OrderBy(answer => answer.Status.LastEntry.Term).ThenBy(answer => answer.Status.LastEntry.Index).ToList();
        var latest = survivors[^1];
        var members = latest.Status.Configuration!;
        var lost = nodes.FindAll(node => latest.Quorum.Contains(node.Node) && node.Bootstrap.Storage is { } storage
            && (members.Find(node.Node)!.Storage is { } known ? known != storage : node.LastEntry == EntryId.Zero));
        if (latest.Quorum.Holds(voter => lost.TrueForAll(node => node.Node != voter))) return null;
        return new RaftAnswer("There is no leader, and none can be elected.",
        [
            new RaftFinding(RaftCause.MajorityLost,
                $"Of {latest.Quorum.Voters.Length} voters, {Phrase.Nodes(lost.Select(node => node.Node))} no longer "
                + $"{(lost.Count == 1 ? "has its" : "have their")} data, and the others are not a majority.",
                $"Bring back the old storage, or stop node {latest.Status.Node} and run recover there "
                + "(docs/troubleshooting.md, \"A lost majority\"): the empty nodes then join by themselves. "
                + "Writes that only the lost storage had are lost."
                + (lost.TrueForAll(node => members.Find(node.Node)!.Storage is null)
                    ? $" If node {latest.Status.Node} was restored from a backup, restore the others from the same "
                        + "file instead."
                    : ""),
                [.. lost.Select(node =>
                    new RaftEvidence(node.Node, $"answers with a new storage, {node.Bootstrap.Storage}")),
                    .. survivors.Select(answer =>
                        new RaftEvidence(answer.Status.Node, $"has a log up to {answer.Status.LastEntry}"))]),
        ]);
    }
}
