using Google.Protobuf;

namespace AkkaRaft.Serialization;

internal static class ExplanationFormat
{
    public static IMessage Write(ExplainRequest m) => new Proto.NodeQuestion
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
    };

    public static IMessage Write(ExplainReply m)
    {
        var told = m.Explanation;
        var later = told.Obstacle switch
        {
            RaftElectionObstacle.Repairing => Proto.LaterObstacle.Repairing,
            RaftElectionObstacle.ClusterExists => Proto.LaterObstacle.ClusterExists,
            _ => Proto.LaterObstacle.Unspecified,
        };
        var written = new Proto.ExplainReply
        {
            Version = WireChecks.FormatVersion,
            Status = StatusFormat.Write(new StatusReply(told.Status)),
            Voters = { told.Voters.Select(voter => WireChecks.Node(voter.Value).Value) },
            Outgoing = { told.Outgoing.Select(voter => WireChecks.Node(voter.Value).Value) },
            Obstacle = Write(later == Proto.LaterObstacle.Unspecified ? told.Obstacle : RaftElectionObstacle.NotAVoter),
            LaterObstacle = later,
            ElectionTimeoutMinUs = StatusFormat.Micros(told.ElectionTimeoutMin),
            ElectionTimeoutMaxUs = StatusFormat.Micros(told.ElectionTimeoutMax),
        };
        if (told.LastCampaign is { } campaign) written.Campaign = Write(campaign);
        if (told.Commit is { } commit) written.Commit = Write(commit);
        if (told.WhyStopped is { } why) written.WhyStopped = why;
        return written;
    }

    public static ExplainRequest ReadRequest(Proto.NodeQuestion m)
    {
        WireChecks.Version(m.Version);
        return new ExplainRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group));
    }

    public static ExplainReply Read(Proto.ExplainReply m)
    {
        WireChecks.Version(m.Version);
        return new ExplainReply(new RaftExplanation(StatusFormat.Read(WireChecks.Present(m.Status, "status")).Status)
        {
            Voters = [.. m.Voters.Select(WireChecks.Node)],
            Outgoing = [.. m.Outgoing.Select(WireChecks.Node)],
            Obstacle = m.LaterObstacle switch
            {
                Proto.LaterObstacle.Repairing => RaftElectionObstacle.Repairing,
                Proto.LaterObstacle.ClusterExists => RaftElectionObstacle.ClusterExists,
                _ => Read(m.Obstacle),
            },
            LastCampaign = m.Campaign is { } campaign ? Read(campaign) : null,
            Commit = m.Commit is { } commit ? Read(commit) : null,
            ElectionTimeoutMin = StatusFormat.Time(m.ElectionTimeoutMinUs),
            ElectionTimeoutMax = StatusFormat.Time(m.ElectionTimeoutMaxUs),
            WhyStopped = m.HasWhyStopped ? m.WhyStopped : null,
        });
    }

    static Proto.CampaignEvidence Write(RaftCampaign campaign) => new()
    {
        Rehearsal = campaign.IsRehearsal,
        Term = WireChecks.Term(campaign.Term.Value).Value,
        BeganUs = StatusFormat.Micros(campaign.BeganAgo),
        Answers = { campaign.Answers.Select(Write) },
    };

    static RaftCampaign Read(Proto.CampaignEvidence campaign) => new(
        campaign.Rehearsal, WireChecks.Term(campaign.Term), StatusFormat.Time(campaign.BeganUs),
        [.. campaign.Answers.Select(Read)]);

    static Proto.VoterAnswer Write(RaftVoterAnswer answer)
    {
        var written = new Proto.VoterAnswer
        {
            Voter = WireChecks.Node(answer.Voter.Value).Value,
            Answer = answer.Answer switch
            {
                RaftVoteAnswer.NoAnswer => Proto.VoteRefusal.Unspecified,
                RaftVoteAnswer.Granted => Proto.VoteRefusal.None,
                RaftVoteAnswer.StaleTerm => Proto.VoteRefusal.StaleTerm,
                RaftVoteAnswer.AlreadyVoted => Proto.VoteRefusal.AlreadyVoted,
                RaftVoteAnswer.LogBehind => Proto.VoteRefusal.LogBehind,
                RaftVoteAnswer.LeaderAlive => Proto.VoteRefusal.LeaderAlive,
                RaftVoteAnswer.NotAdmitted => Proto.VoteRefusal.NotAdmitted,
                _ => throw WireChecks.Bad($"there is no vote answer {answer.Answer}"),
            },
            Term = WireChecks.Term(answer.Term.Value).Value,
        };
        if (answer.Ago is { } ago) written.AgoUs = StatusFormat.Micros(ago);
        return written;
    }

    static RaftVoterAnswer Read(Proto.VoterAnswer answer) => new(
        WireChecks.Node(answer.Voter),
        answer.Answer switch
        {
            Proto.VoteRefusal.Unspecified => RaftVoteAnswer.NoAnswer,
            Proto.VoteRefusal.None => RaftVoteAnswer.Granted,
            Proto.VoteRefusal.StaleTerm => RaftVoteAnswer.StaleTerm,
            Proto.VoteRefusal.AlreadyVoted => RaftVoteAnswer.AlreadyVoted,
            Proto.VoteRefusal.LogBehind => RaftVoteAnswer.LogBehind,
            Proto.VoteRefusal.LeaderAlive => RaftVoteAnswer.LeaderAlive,
            Proto.VoteRefusal.NotAdmitted => RaftVoteAnswer.NotAdmitted,
            _ => throw WireChecks.Bad($"there is no vote answer {(int)answer.Answer}"),
        },
        WireChecks.Term(answer.Term),
        answer.HasAgoUs ? StatusFormat.Time(answer.AgoUs) : null);

    static Proto.CommitEvidence Write(RaftCommitEvidence commit)
    {
        var written = new Proto.CommitEvidence
        {
            NoOp = WireChecks.Index(commit.NoOp.Value, "no-op's index").Value,
            Stored = { commit.Stored.Select(log => new Proto.VoterLog
            {
                Voter = WireChecks.Node(log.Voter.Value).Value,
                Index = WireChecks.Index(log.Index.Value, "index").Value,
            }) },
            OnMajority = EntryFormat.Write(commit.OnMajority),
            MajorityHeardUs = StatusFormat.Micros(commit.MajorityHeardAgo),
        };
        if (commit.FirstUncommitted is { } first) written.FirstUncommitted = EntryFormat.Write(first);
        if (commit.WaitingFor is { } waiting) written.WaitingUs = StatusFormat.Micros(waiting);
        if (commit.CommitRoseAgo is { } rose) written.CommitRoseUs = StatusFormat.Micros(rose);
        return written;
    }

    static RaftCommitEvidence Read(Proto.CommitEvidence commit) => new(
        WireChecks.Index(commit.NoOp, "no-op's index"),
        [.. commit.Stored.Select(log => new RaftVoterLog(WireChecks.Node(log.Voter),
            WireChecks.Index(log.Index, "index")))],
        EntryFormat.Read(commit.OnMajority, "entry on a majority"), StatusFormat.Time(commit.MajorityHeardUs))
    {
        FirstUncommitted = commit.FirstUncommitted is { } first
            ? EntryFormat.Read(first, "first uncommitted entry")
            : null,
        WaitingFor = commit.HasWaitingUs ? StatusFormat.Time(commit.WaitingUs) : null,
        CommitRoseAgo = commit.HasCommitRoseUs ? StatusFormat.Time(commit.CommitRoseUs) : null,
    };

    static Proto.ElectionObstacle Write(RaftElectionObstacle obstacle) =>
        WireEnum<RaftElectionObstacle, Proto.ElectionObstacle>.Write(obstacle, "election obstacle");

    static RaftElectionObstacle Read(Proto.ElectionObstacle obstacle) =>
        WireEnum<RaftElectionObstacle, Proto.ElectionObstacle>.Read(obstacle, "election obstacle");
}
