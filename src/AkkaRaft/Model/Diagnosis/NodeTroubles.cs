namespace AkkaRaft.Model;

/// <summary>
/// What a node knows to be wrong with its surroundings: its link to the leader, its clock, its memory and its disk.
/// Health checks, <c>explain</c>, the dashboard and the alerts all take their verdicts from here, so they agree.
/// </summary>
internal static class NodeTroubles
{
    public static readonly RaftCause[] Causes =
    [
        RaftCause.NoLeader, RaftCause.NodeCutOff, RaftCause.ClockSkewed, RaftCause.HeapHigh, RaftCause.HeapFull,
        RaftCause.DiskSpaceLow,
    ];

    const string MoreMemory = "Raise the memory limit, delete rows, or keep the tables on disk (tables-on-disk.md).";

    public static IEnumerable<RaftFinding> Of(RaftStatus status)
    {
        if (status.Leaderless is null
            || status.Dropped.FirstOrDefault(one => one.IsOfUnsupportedRelease()) is not { } old)
            return Of(status.Node, status.Leaderless, status.Clock, status.Resources);

        var refusal = new RaftFinding(RaftCause.NodeCutOff,
            $"Node {status.Node} refuses the peers that run {UnsupportedRelease.Name}, so its callers fail.",
            UnsupportedRelease.UpgradeNodes, [new RaftEvidence(status.Node, $"drops the messages {old.Reason}")]);
        return Of(status.Node, leaderless: null, status.Clock, status.Resources).Prepend(refusal);
    }

    public static IEnumerable<RaftFinding> Of(NodeId node, RaftLeaderlessStatus? leaderless, RaftClockStatus clock,
        RaftResources resources)
    {
        if (leaderless is not null)
        {
            var fact = $"has not heard from a leader for {Phrase.Time(leaderless.For)}";
            yield return leaderless.CutOffFrom is { } leader
                ? Finding(RaftCause.NodeCutOff, $"is cut off from the leader, node {leader}, so its callers fail.",
                    $"Check the network link between nodes {node} and {leader}, in both directions, and look for a "
                        + "refused connection in their logs.",
                    fact)
                : Finding(RaftCause.NoLeader, "has no leader, and reaches no peer that has one.",
                    "Run akkaraft explain.", fact);
        }

        if (clock is { IsSkewed: true, Skew: { } skew })
            yield return Finding(RaftCause.ClockSkewed, "has a wrong clock.",
                "Check the time service of its machine.",
                $"its clock is {Phrase.Time(skew.Duration())} {(skew > TimeSpan.Zero ? "ahead of" : "behind")} the "
                + "majority's");
        if (resources.IsHeapFull)
            yield return Finding(RaftCause.HeapFull,
                "is nearly out of memory. A transactional leader then refuses commands that grow its state.",
                MoreMemory, Heap());
        else if (resources.IsHeapHigh)
            yield return Finding(RaftCause.HeapHigh, "is running out of memory.", MoreMemory, Heap());
        if (resources.IsDiskLow)
            yield return Finding(RaftCause.DiskSpaceLow, "is running out of disk space.",
                "Free space on its disk, or enlarge the disk. Delete nothing in its data folder.",
                $"{Phrase.Bytes(resources.DiskFreeBytes)} of {Phrase.Bytes(resources.DiskBytes)} are free on its disk");

        string Heap() =>
            $"its heap holds {Phrase.Bytes(resources.HeapBytes)}, and its limit is {Phrase.Bytes(resources.HeapLimit)}";

        RaftFinding Finding(RaftCause cause, string what, string toDo, string fact) =>
            new(cause, $"Node {node} {what}", toDo, [new RaftEvidence(node, fact)]);
    }

    /// <summary>A finding with its evidence, for a health check or a line of <c>status</c>.</summary>
    public static string TextOf(RaftFinding finding) =>
        $"{finding.What[..^1]} ({finding.Evidence[0].Fact}). {finding.ToDo}";
}
