namespace AkkaRaft.Model;

/// <summary>Diagnoses each node separately, because a working group masks the faults of a minority.</summary>
internal static class NodesDiagnosis
{
    public const string DivergedHeadline = "The replicas have diverged.";

    /// <summary>If no node has started for this long, no rolling deployment is in progress.</summary>
    static readonly TimeSpan LongestDeploymentStep = TimeSpan.FromMinutes(30);

    public static RaftAnswer Of(GroupEvidence group, RaftAnswer noLeader)
    {
        // Nodes that the leader diagnosis has reported as not participating.
        var reported = noLeader.Findings.Where(finding => finding.Cause is RaftCause.NoMajority or RaftCause.NodeStopped
                or RaftCause.NodeRecovering or RaftCause.LeaderNotReachedFromHere or RaftCause.NodeWaitsToJoin
                or RaftCause.MajorityLost)
            .SelectMany(finding => finding.Evidence).Select(fact => fact.Node).ToHashSet();
        // A node that was removed need not answer.
        var members = Diagnosis.MembersOf(group.Answers);
        List<RaftFinding> findings =
        [
            .. Diverged(group),
            .. group.Silent.Select(silent => silent.Node)
                .Where(node => !reported.Contains(node) && (members is null || members.Find(node) is not null))
                .Select(node => Silent(group, node)),
            .. group.Answers.SelectMany(answer => FindingsOf(answer, reported.Contains(answer.Status.Node)))
                .Where(own => own.Cause != RaftCause.BootstrapRefused
                    || noLeader.Findings.All(finding => finding.Cause != own.Cause)),
            .. group.Answers.Where(answer => answer.WhyStopped is null)
                .SelectMany(answer => TroublesOf(answer.Status, group)),
            .. DifferentBuilds(group),
            // Only a leader reports the first two.
            .. group.Answers.Select(answer => answer.Status).MaxBy(status =>
                    (status.Actions.NeededKeyBytes, status.Actions.RestoreWait is not null, status.AppliedIndex))
                ?.Actions.Findings() ?? [],
        ];
        var count = findings.SelectMany(finding => finding.Evidence).Select(fact => fact.Node).Distinct().Count();
        var worst = findings is [{ Cause: RaftCause.StateDiverged }, ..] ? $"{DivergedHeadline} " : "";
        return new RaftAnswer(worst + count switch
        {
            0 => reported.Count > 0 ? "No other node is unhealthy." : "No node is unhealthy.",
            1 => "One node is unhealthy.",
            _ => $"{count} nodes are unhealthy.",
        }, findings);
    }

    public static string HeardOfCluster(RaftStatus status) => "has an empty log, and has heard from "
        + (status.Bootstrap.PreventedBy is { } other ? $"node {other.Id} at {other.Address}" : "a node")
        + ", which has data";

    static IEnumerable<RaftFinding> Diverged(GroupEvidence group) =>
        Diagnosis.DivergenceIn(group.Answers) is { } found
            ? [new RaftFinding(RaftCause.StateDiverged, $"T{$"{found}"[1..]}.", found.Advice,
                [.. found.Replicas.Skip(1).SelectMany(nodes => nodes).Select(node =>
                    new RaftEvidence(node, $"has another state than {Phrase.Nodes(found.Replicas[0])}"))])]
            : [];

    /// <summary>
    /// A node that reaches no peer cannot know that the group works, but the caller may. If the group has no leader,
    /// the first answer of the diagnosis says why.
    /// </summary>
    public static IEnumerable<RaftFinding> TroublesOf(RaftStatus status, GroupEvidence group) =>
        NodeTroubles.Of(status with
        {
            Leaderless = (status.Leaderless?.CutOffFrom ?? group.Leader?.Status.Node) is { } leader
                && status.Leaderless is { } alone ? alone with { CutOffFrom = leader } : null,
        });

    static IEnumerable<RaftFinding> DifferentBuilds(GroupEvidence group)
    {
        List<RaftStatus> nodes = [.. group.Answers.Select(answer => answer.Status)
            .Where(status => status is { Release.Build: not null, IsRemoved: false })];
        var builds = nodes.GroupBy(status => status.Release!.Build).OrderByDescending(same => same.Count()).ToList();
        if (builds.Count < 2 || !nodes.TrueForAll(status => status.Uptime >= LongestDeploymentStep)) yield break;
        var usual = $"the build of {Phrase.Nodes(builds[0].Select(status => status.Node))} is {builds[0].Key}";
        yield return new RaftFinding(RaftCause.BuildsDiffer,
            "The nodes run different builds. Followers whose build is not the leader's send their reads to the leader, "
            + "and rebalancing passes them over.",
            "Deploy the same files to all nodes. Another architecture or build folder gives another build too.",
            [.. builds.Skip(1).SelectMany(same => same).Select(status =>
                new RaftEvidence(status.Node, $"runs build {status.Release!.Build}, and {usual}"))]);
    }

    static RaftFinding Silent(GroupEvidence group, NodeId node) => new(RaftCause.NodeSilent,
        $"Node {node} does not answer.",
        "Restart the node, or check the network connection to it. If it is lost, replace it."
            + (group.Answers.Any(answer => answer.Status.Peers.Any(
                peer => peer.Node == node && peer.HeardAgo < answer.ElectionTimeoutMin))
                ? " It was just heard: if it runs at another address, correct that, or use members move."
                : ""),
        [.. group.SilenceOf(node)]);

    static IEnumerable<RaftFinding> FindingsOf(RaftExplanation answer, bool isReported)
    {
        var (status, node) = (answer.Status, answer.Status.Node);
        if (answer.WhyStopped is { } why)
        {
            if (!isReported)
                yield return Finding(RaftCause.NodeStopped, "has stopped.", "Fix the cause and restart the node.", why);
            yield break;
        }

        if (status.Journal.Trouble is not null)
        {
            if (!isReported)
                yield return Finding(RaftCause.StorageFails, "cannot use its storage.",
                    "Fix the storage; the node then resumes without a restart.", LogText.OutageOf(status.Journal));
        }
        else if (status.Role == RaftRole.Recovering && !isReported)
        {
            yield return Finding(RaftCause.NodeRecovering, "takes no part yet.", "Wait until it has read its journals.",
                $"reads its journals{(status.Uptime is { } up ? $", up for {Phrase.Time(up)}" : "")}");
        }

        if (status.Journal.WritingFor is { } writing && writing > answer.ElectionTimeoutMin)
            yield return Finding(RaftCause.DiskPending, "waits for its disk.",
                "See whether the disk is slow, full or hangs.",
                $"its oldest write has been in flight for {Phrase.Time(writing)}");
        // The group's finding names the nodes that have diverged.
        if (status.Machine is { Trouble: { } unhealthy, Condition: not RaftMachineCondition.Diverged })
            yield return new RaftFinding(RaftCause.MachineUnhealthy, $"Node {node} reports a state machine problem.",
                [new RaftEvidence(node, unhealthy)]);
        if (status.Snapshot.Trouble is { } trouble)
            yield return Finding(RaftCause.SnapshotFails, "could not take its last snapshot, so that its log grows.",
                "Fix the cause; the node retries automatically.", trouble);
        if (status.Repair is { IsRepairingLog: true } or { IsReplacingSnapshot: true })
            yield return Finding(RaftCause.NodeRepairing, "is repairing corrupt data.",
                "Leave it running, and have its disk checked.", $"{status.Repair}");
        if (status.Bootstrap.PreventedBy is not null)
            yield return Finding(RaftCause.BootstrapRefused, "does not bootstrap a cluster, because one exists.",
                ClustersDiagnosis.InsteadOfBootstrap, HeardOfCluster(status));
        if (status.Bootstrap.Waiting is { } waiting && !isReported)
            yield return Finding(RaftCause.NodeWaitsToJoin, "is not a member yet.",
                "It joins by itself, unless the reason names something to do.", waiting);
        if (status.IsRemoved)
            yield return Finding(RaftCause.NodeWasRemoved, "is no longer a member, and still runs.",
                "Stop it; its data folder is no longer needed.", "was removed from the group");

        RaftFinding Finding(RaftCause cause, string what, string toDo, string fact) =>
            new(cause, $"Node {node} {what}", toDo, [new RaftEvidence(node, fact)]);
    }
}
