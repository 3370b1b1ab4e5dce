namespace AkkaRaft.Model;

/// <summary>Explains why there is no leader (Raft 5.2, 5.4.1; thesis 4.2.3, 6.2, 9.6).</summary>
internal static class LeaderDiagnosis
{
    public static RaftAnswer Of(GroupEvidence group)
    {
        if (group.Leader is { } leader)
        {
            var heard = leader.Commit!.MajorityHeardAgo;
            if (heard <= leader.ElectionTimeoutMin) return new RaftAnswer(Leads(group, leader), []);
            var verdict = $"Node {leader.Status.Node} leads term {leader.Status.Term} but has lost the majority; it "
                + "will step down.";
            return new RaftAnswer(verdict, [Partitioned(leader, heard), .. NoMajority(group), .. HeldUp(group)]);
        }

        if (UnreachedLeader(group) is { } unreached)
            return new RaftAnswer($"Node {unreached.Leader} leads, but cannot be reached from here.",
                [unreached.Finding]);

        List<RaftFinding> findings =
            [.. NoFirstElection(group) is { } first ? [first] : NoMajority(group), .. HeldUp(group), .. Refused(group)];
        if (RepairDiagnosis.NoCompleteLog(group) is { } floors)
            findings = [floors, .. findings.Where(finding => finding.Cause != RaftCause.LogBehind)];
        if (findings.Count == 0) findings.Add(InProgress(group));
        return new RaftAnswer("There is no leader.", findings);
    }

    static string Leads(GroupEvidence group, RaftExplanation leader)
    {
        var missing = group.Voters.Where(voter => !group.Active.Any(active => active.Status.Node == voter)).ToList();
        var said = $"There is a leader: node {leader.Status.Node}, of term {leader.Status.Term}.";
        return missing.Count == 0
            ? said
            : $"{said} Of {group.Voters.Count} voters, {Phrase.Nodes(missing)} "
            + $"{(missing.Count == 1 ? "takes" : "take")} no part.";
    }

    static RaftFinding Partitioned(RaftExplanation leader, TimeSpan heard) => new(RaftCause.LeaderCutOff,
        $"A leader that hears no majority for {Phrase.Time(leader.ElectionTimeoutMax)} steps down, so that others "
        + "can lead.",
        [new RaftEvidence(leader.Status.Node,
            $"has not heard a majority of {Majority(leader)} for {Phrase.Time(heard)}"),
            .. leader.Status.Peers.Where(peer => leader.Quorum.Contains(peer.Node)
                && !(peer.HeardAgo <= leader.ElectionTimeoutMin)).Select(peer =>
                new RaftEvidence(peer.Node,
                    peer.HeardAgo is { } ago
                        ? $"was heard by the leader {Phrase.Time(ago)} ago"
                        : "was never heard by the leader"))]);

    // The half of a joint configuration that lacks its majority.
    static string Majority(RaftExplanation leader)
    {
        var lacking = leader.Quorum.Lacking(voter => voter == leader.Status.Node
            || leader.Status.Peers.Any(peer => peer.Node == voter && peer.HeardAgo <= leader.ElectionTimeoutMin))
            ?? leader.Quorum.Majorities[0];
        return $"{lacking.Size} of {lacking.Voters.Length} voters";
    }

    static (NodeId Leader, RaftFinding Finding)? UnreachedLeader(GroupEvidence group)
    {
        var followers = group.Active.Where(a => a.Obstacle == RaftElectionObstacle.LeaderAlive
            && a.Status.Leader is { } leader && group.IsSilent(leader)).ToList();
        if (followers.Count == 0) return null;
        var named = followers.MaxBy(follower => follower.Status.Term)!.Status.Leader!.Value;
        if (!group.Quorum.Holds(voter => voter == named || followers.Exists(follower => follower.Status.Node == voter)))
            return null;
        return (named, new RaftFinding(RaftCause.LeaderNotReachedFromHere,
            $"Node {named} leads a majority; the network between here and it is partitioned, or it advertises a "
            + "different address.",
            [.. group.SilenceOf(named), .. followers.Select(follower => new RaftEvidence(follower.Status.Node,
                $"follows node {named} of term {follower.Status.Term}"
                + (follower.Status.LeaderHeardAgo is { } ago ? $", heard {Phrase.Time(ago)} ago" : "")))]));
    }

    static IEnumerable<RaftFinding> NoMajority(GroupEvidence group)
    {
        var active = group.Active.Select(answer => answer.Status.Node).ToList();
        if (group.Quorum.Lacking(active.Contains) is not { } lacking) yield break;
        var missing = lacking.Voters.Except(active).ToList();
        var there = lacking.Voters.Length - missing.Count;
        yield return new RaftFinding(RaftCause.NoMajority,
            $"Of {lacking.Voters.Length} voters {lacking.Size} are needed, and {there} "
            + $"{(there == 1 ? "takes" : "take")} part.", ToDo(group, missing), AbsenceOf(group, missing));
    }

    /// <summary>Null unless empty initial members wait for the rest (<see cref="Bootstrapping"/>).</summary>
    static RaftFinding? NoFirstElection(GroupEvidence group)
    {
        var active = group.Active.Select(answer => answer.Status).ToList();
        var missing = group.Voters.Except(active.Select(status => status.Node)).ToList();
        if (missing.Count == 0 || active.Count == 0
            || active.Exists(status => status.LastEntry != EntryId.Zero || status.Bootstrap.Checksum is null))
            return null;
        return new RaftFinding(RaftCause.NoMajority,
            $"No node that takes part has data, and the first election needs all {group.Voters.Count} initial members.",
            $"{ToDo(group, missing)} If the group has run before, these nodes have lost their data folders: bring "
            + "those back, or run recover on a node with data (docs/troubleshooting.md, \"A lost majority\").",
            AbsenceOf(group, missing));
    }

    static List<RaftEvidence> AbsenceOf(GroupEvidence group, List<NodeId> missing) =>
    [
        .. missing.SelectMany(voter => group.Of(voter) is { } inactive
            ? [new RaftEvidence(voter, Inactive(inactive))]
            : group.SilenceOf(voter)),
    ];

    static string ToDo(GroupEvidence group, List<NodeId> missing)
    {
        var waiting = missing.Where(voter => group.Of(voter) is { WhyStopped: null, Status.Journal.Trouble: not null })
            .ToList();
        var away = missing.Except(waiting).ToList();
        return string.Join(" ", ((string[])[
            waiting.Count == 0
                ? ""
                : $"Fix the storage of {Phrase.Nodes(waiting)}: then "
                + $"{(waiting.Count == 1 ? "it serves" : "they serve")} again without a restart.",
            away.Count == 0 ? "" : $"Restart {Phrase.Nodes(away)}, or check the network connection."])
                .Where(text => text.Length > 0));
    }

    static string Inactive(RaftExplanation answer) => answer switch
    {
        { WhyStopped: { } why } => why,
        { Status.Role: RaftRole.Stopping } => "is stopping",
        { Status.Journal: { Trouble: not null } journal } => LogText.OutageOf(journal),
        _ => answer.Status.Journal.Failures > 0
            ? $"opens its journals again after {answer.Status.Journal.Failures} failures"
            : $"reads its journals{(answer.Status.Uptime is { } up ? $", up for {Phrase.Time(up)}" : "")}",
    };

    /// <summary>Nodes that cannot campaign themselves.</summary>
    static IEnumerable<RaftFinding> HeldUp(GroupEvidence group)
    {
        var stopped = group.Answers.Where(a => a.WhyStopped is not null || a.Status.Role == RaftRole.Stopping).ToList();
        if (stopped.Count > 0)
            yield return Finding(RaftCause.NodeStopped, $"{Subject(stopped)} stopped.", stopped, Inactive,
                "Fix the cause and restart.");

        var recovering = group.Answers.Where(a => a.WhyStopped is null && a.Status.Role == RaftRole.Recovering)
            .ToList();
        if (recovering.Count > 0)
            yield return Finding(RaftCause.NodeRecovering, $"{Subject(recovering)} not joined yet.", recovering,
                Inactive);

        var installing = With(group, RaftElectionObstacle.InstallingSnapshot);
        if (installing.Count > 0)
            yield return Finding(RaftCause.NodeInstallsSnapshot,
                "A node that is receiving a snapshot does not start an election until it has installed it.",
                installing, Installing);

        var strangers = With(group, RaftElectionObstacle.NotAVoter);
        if (strangers.Count > 0)
            yield return Finding(RaftCause.NodeIsNoVoter, "A node that is not a voter does not start elections.",
                strangers,
                a => $"is none of its voters {Phrase.Names(a.Voters)}");

        var refusing = With(group, RaftElectionObstacle.ClusterExists);
        if (refusing.Count > 0)
            yield return Finding(RaftCause.BootstrapRefused,
                "A node with an empty log that has heard of an existing cluster does not bootstrap another one.",
                refusing, a => NodesDiagnosis.HeardOfCluster(a.Status), ClustersDiagnosis.InsteadOfBootstrap);

        List<RaftExplanation> writing = [.. With(group, RaftElectionObstacle.LogBeingWritten),
            .. With(group, RaftElectionObstacle.VoteBeingWritten)];
        if (writing.Count > 0)
            yield return Finding(RaftCause.DiskPending,
                "A node starts an election or votes only once its log and its vote are durable.",
                writing, Writing, "See whether the disk is slow, full or hangs.");
    }

    static string Installing(RaftExplanation answer) => answer.Status.Snapshot switch
    {
        { Receiving: { } coming } =>
            $"has stored {coming.Stored} of {coming.Total} bytes of a snapshot from node {coming.Peer}",
        _ => "restores its state machine from a snapshot",
    };

    static string Writing(RaftExplanation answer) => answer.Obstacle == RaftElectionObstacle.VoteBeingWritten
        ? $"waits for its term journal to confirm its vote, a write of term {answer.Status.Term} or later"
        : $"waits for its log journal: {answer.Status.LastEntry.Index - answer.Status.DurableIndex} entries above "
        + $"index {answer.Status.DurableIndex} are not durable"
            + (answer.Status.Journal.WritingFor is { } time
                ? $", the oldest write in flight for {Phrase.Time(time)}"
                : "");

    /// <summary>Refused candidates, by rule.</summary>
    static IEnumerable<RaftFinding> Refused(GroupEvidence group)
    {
        var asked = group.Active.Where(a => a.Obstacle is not RaftElectionObstacle.LeaderAlive
            && a.LastCampaign is { } c && c.BeganAgo <= 4 * a.ElectionTimeoutMax)
            .SelectMany(a => a.LastCampaign!.Answers.Select(answer => (Candidate: a, Answer: answer))).ToList();

        // A reply may still be in flight.
        var unheard = asked.Where(x => x.Answer.Answer == RaftVoteAnswer.NoAnswer
            && group.Active.Any(a => a.Status.Node == x.Answer.Voter)
            && x.Candidate.LastCampaign!.BeganAgo > x.Candidate.ElectionTimeoutMin / 4).ToList();
        if (unheard.Count > 0)
        {
            yield return new RaftFinding(RaftCause.VotersDoNotHearEachOther,
                "Nodes that answer here do not answer each other: the network between them is partitioned, or an "
                + "address in their list of members is not the one that the node advertises.",
                [.. unheard.Select(x => new RaftEvidence(x.Candidate.Status.Node,
                    $"asked node {x.Answer.Voter} for its vote {Asked(x.Candidate)} and got no "
                    + $"answer{HeardBy(x.Candidate, x.Answer.Voter)}"))]);
        }

        foreach (var (answer, cause, what, toDo) in Rules)
        {
            var refused = asked.Where(x => x.Answer.Answer == answer).ToList();
            if (refused.Count == 0) continue;
            var evidence = refused.Select(x => new RaftEvidence(x.Candidate.Status.Node,
                $"asked node {x.Answer.Voter} for its vote {Asked(x.Candidate)} and was refused: "
                + Why(group, x.Candidate, x.Answer))).ToList();
            yield return new RaftFinding(cause, what, toDo, evidence);
        }
    }

    static readonly (RaftVoteAnswer Answer, RaftCause Cause, string What, string? ToDo)[] Rules =
    [
        (RaftVoteAnswer.LeaderAlive, RaftCause.VotersHearALeader,
            "Voters still hear a leader that the candidate does not hear, and do not replace it (thesis 4.2.3).", null),
        (RaftVoteAnswer.LogBehind, RaftCause.LogBehind,
            "A candidate whose log is behind its voters' cannot win; a voter whose log is ahead must start an election "
            + "(Raft 5.4.1).", null),
        (RaftVoteAnswer.AlreadyVoted, RaftCause.VotesSplit,
            "The votes of a term went to several candidates; the next term decides (Raft 5.2).", null),
        (RaftVoteAnswer.NotAdmitted, RaftCause.VoterHasLostItsLog,
            "A voter has no log and may have lost it: it votes only for candidates whose log names its storage. Or the "
            + "candidate has another storage than before.",
            "Start the other voters; if a disk was wiped, remove that node and add it again."),
        (RaftVoteAnswer.StaleTerm, RaftCause.TermOver,
            "A candidate started an election in a stale term. It now knows the current term, and will start another "
            + "(Raft 5.1).", null),
    ];

    static string Why(GroupEvidence group, RaftExplanation candidate, RaftVoterAnswer answer)
    {
        var voter = group.Of(answer.Voter)?.Status;
        return answer.Answer switch
        {
            RaftVoteAnswer.LeaderAlive =>
                $"it heard {(voter?.Leader is { } leader ? $"node {leader}" : "a leader, or has just started")}, in "
                + $"term {answer.Term}",
            RaftVoteAnswer.LogBehind when voter is not null && !RepairDiagnosis.ReachesFloor(candidate.Status, voter) =>
                $"it {voter.Repair}",
            RaftVoteAnswer.NotAdmitted when voter?.Bootstrap.PreventedBy is not null =>
                $"it {NodesDiagnosis.HeardOfCluster(voter)}",
            RaftVoteAnswer.LogBehind =>
                "its log is ahead of "
                + $"{candidate.Status.LastEntry}{(voter is not null ? $"; it ends at {voter.LastEntry}" : "")}",
            RaftVoteAnswer.NotAdmitted =>
                $"it has no log, and the candidate's, which ends at {candidate.Status.LastEntry}, does not name its "
                + "storage; or the candidate has another storage than before",
            RaftVoteAnswer.AlreadyVoted => $"it had voted for another in term {answer.Term}",
            _ => $"it was in term {answer.Term}",
        };
    }

    static string Asked(RaftExplanation candidate) =>
        $"{(candidate.LastCampaign!.IsRehearsal ? "(a pre-vote) " : "")}in term {candidate.LastCampaign.Term}, "
        + $"{Phrase.Time(candidate.LastCampaign.BeganAgo)} ago,";

    static string HeardBy(RaftExplanation candidate, NodeId voter) =>
        candidate.Status.Peers.FirstOrDefault(peer => peer.Node == voter) switch
    {
        null => "",
        { HeardAgo: { } ago } => $"; it heard node {voter} last {Phrase.Time(ago)} ago",
        _ => $"; it never heard node {voter} since it started",
    };

    static RaftFinding InProgress(GroupEvidence group) => new(RaftCause.ElectionUnderWay,
        "Nothing is wrong: an election is in progress, or an election timer is running.",
        "Ask again after an election timeout.",
        [.. group.Active.Select(a => new RaftEvidence(a.Status.Node, a.Obstacle switch
        {
            RaftElectionObstacle.LeaderAlive when a.Status.Leader is { } leader =>
                $"heard node {leader} {(a.Status.LeaderHeardAgo is { } ago ? $"{Phrase.Time(ago)} ago" : "just now")}",
            RaftElectionObstacle.LeaderAlive => "started a moment ago, and votes for nobody yet",
            RaftElectionObstacle.None => $"asks for votes in term {a.LastCampaign?.Term ?? a.Status.Term}",
            _ => $"is {Words(a.Status.Role)} in term {a.Status.Term}; its election timer runs",
        }))]);

    static string Words(RaftRole role) => role switch
    {
        RaftRole.PreCandidate => "a pre-candidate",
        RaftRole.Candidate => "a candidate",
        _ => "a follower",
    };

    static List<RaftExplanation> With(GroupEvidence group, RaftElectionObstacle obstacle) =>
        [.. group.Answers.Where(a => GroupEvidence.TakesPart(a) && a.Obstacle == obstacle)];

    static string Subject(List<RaftExplanation> all)
    {
        var nodes = Phrase.Nodes(all.Select(a => a.Status.Node));
        return $"{char.ToUpperInvariant(nodes[0])}{nodes[1..]} {(all.Count == 1 ? "has" : "have")}";
    }

    static RaftFinding Finding(RaftCause cause, string verdict, IEnumerable<RaftExplanation> about,
        Func<RaftExplanation, string> fact, string? toDo = null) =>
        new(cause, verdict, toDo, [.. about.Select(a => new RaftEvidence(a.Status.Node, fact(a)))]);
}
