using Riok.Mapperly.Abstractions;

namespace AkkaRaft.Serialization;

/// <summary>Maps a node's status, explanation and activity to Protobuf, like <see cref="MessageWriter"/>.</summary>
[Mapper(RequiredMappingStrategy = RequiredMappingStrategy.Source,
    RequiredEnumMappingStrategy = RequiredMappingStrategy.Source)]
[UseStaticMapper(typeof(WireValues))]
[UseStaticMapper(typeof(StateCheckFormat))]
internal static partial class StatusWriter
{
    public static Proto.StatusReply Write(StatusReply m) => Write(m.Status);

    public static Proto.ActivityReply Write(ActivityReply m) => Write(m.Activity);

    [MapperIgnoreSource(nameof(explanation.Obstacle))]
    [MapperIgnoreSource(nameof(explanation.Quorum))]
    [MapProperty(nameof(explanation.ElectionTimeoutMin), nameof(Proto.ExplainReply.ElectionTimeoutMinUs))]
    [MapProperty(nameof(explanation.ElectionTimeoutMax), nameof(Proto.ExplainReply.ElectionTimeoutMaxUs))]
    public static partial Proto.ExplainReply Map(
        RaftExplanation explanation, Proto.ElectionObstacle obstacle, Proto.LaterObstacle laterObstacle);

    // Parts with nothing to report are omitted.
    static Proto.StatusReply Write(RaftStatus status)
    {
        var written = Map(status, WireChecks.FormatVersion);
        if (status.Snapshot == RaftSnapshotStatus.None) written.Snapshot = null;
        if (status.Pending == RaftPendingStatus.None) written.Pending = null;
        if (status.Journal == RaftJournalStatus.None) written.Journal = null;
        if (status.Repair == RaftRepairStatus.None) written.Repair = null;
        if (status.Actions == RaftActionStatus.None) written.Actions = null;
        if (status.StateCheck == RaftStateCheckStatus.None) written.StateCheck = null;
        if (status.Bootstrap == RaftBootstrapStatus.None) written.Bootstrap = null;
        if (status.Resources == RaftResources.Unknown) written.Resources = null;
        if (status.Clock == RaftClockStatus.Unknown) written.Clock = null;
        return written;
    }

    [MapperIgnoreSource(nameof(status.Holds))]
    [MapProperty(nameof(status.Address), nameof(status.Address), Use = nameof(Address))]
    [MapProperty(nameof(status.StartedAt), nameof(Proto.StatusReply.StartedMs))]
    [MapProperty(nameof(status.Uptime), nameof(Proto.StatusReply.UptimeUs))]
    [MapProperty(nameof(status.LeaderHeardAgo), nameof(Proto.StatusReply.LeaderHeardUs))]
    private static partial Proto.StatusReply Map(RaftStatus status, uint version);

    [MapProperty(nameof(leaderless.For), nameof(Proto.LeaderlessStatus.ForUs))]
    private static partial Proto.LeaderlessStatus Write(RaftLeaderlessStatus leaderless);

    [MapperIgnoreSource(nameof(resources.IsHeapHigh))]
    [MapperIgnoreSource(nameof(resources.IsHeapFull))]
    [MapperIgnoreSource(nameof(resources.IsDiskLow))]
    private static partial Proto.Resources Write(RaftResources resources);

    static Proto.ClockStatus Write(RaftClockStatus clock) =>
        new() { SkewUs = (clock.Skew?.Ticks ?? 0) / TimeSpan.TicksPerMicrosecond };

    [MapperIgnoreSource(nameof(peer.IsLagKnown))]
    [MapProperty(nameof(peer.Address), nameof(peer.Address), Use = nameof(Address))]
    [MapProperty(nameof(peer.HeardAgo), nameof(Proto.PeerStatus.HeardUs))]
    [MapProperty(nameof(peer.InflightAppends), nameof(peer.InflightAppends), Use = nameof(SmallCount))]
    private static partial Proto.PeerStatus Write(RaftPeerStatus peer);

    [MapProperty(nameof(journal.Mean), nameof(Proto.JournalStatus.MeanUs))]
    [MapProperty(nameof(journal.Max), nameof(Proto.JournalStatus.MaxUs))]
    [MapProperty(nameof(journal.WritingFor), nameof(Proto.JournalStatus.WritingUs))]
    [MapProperty(nameof(journal.FailingFor), nameof(Proto.JournalStatus.FailingUs))]
    [MapProperty(nameof(journal.RetryIn), nameof(Proto.JournalStatus.RetryUs))]
    [MapProperty(nameof(journal.Failures), nameof(journal.Failures), Use = nameof(SmallCount))]
    private static partial Proto.JournalStatus Write(RaftJournalStatus journal);

    [MapperIgnoreSource(nameof(repair.IsRepairingLog))]
    [MapperIgnoreSource(nameof(repair.Floor))]
    private static partial Proto.RepairStatus Write(RaftRepairStatus repair);

    [MapperIgnoreSource(nameof(configuration.IsJoint))]
    [MapperIgnoreSource(nameof(configuration.Voters))]
    [MapperIgnoreSource(nameof(configuration.Learners))]
    [MapProperty(nameof(configuration.RecoveryMark), nameof(Proto.ConfigurationStatus.RecoveryEpoch))]
    private static partial Proto.ConfigurationStatus Write(RaftConfiguration configuration);

    static Proto.MemberStatus Write(RaftConfigurationMember member) => new()
    {
        Member = EntryFormat.Write(new Member(member.Id, member.Address)
            { Storage = member.Storage, PromoteWhenCaughtUp = member.PromoteWhenCaughtUp }),
        Role = Write(member.Role),
        VotedBefore = member.VotedBefore,
    };

    [MapProperty(nameof(member.Address), nameof(member.Address), Use = nameof(Address))]
    private static partial Proto.BootstrapStatus.Types.Node Write(RaftMember member);

    [MapProperty(nameof(campaign.IsRehearsal), nameof(Proto.CampaignEvidence.IsPreVote))]
    [MapProperty(nameof(campaign.BeganAgo), nameof(Proto.CampaignEvidence.BeganUs))]
    private static partial Proto.CampaignEvidence Write(RaftCampaign campaign);

    [MapProperty(nameof(answer.Ago), nameof(Proto.VoterAnswer.AgoUs))]
    private static partial Proto.VoterAnswer Write(RaftVoterAnswer answer);

    [MapEnumValue(RaftVoteAnswer.NoAnswer, Proto.VoteRefusal.Unspecified)]
    [MapEnumValue(RaftVoteAnswer.Granted, Proto.VoteRefusal.None)]
    private static partial Proto.VoteRefusal Write(RaftVoteAnswer answer);

    [MapProperty(nameof(commit.MajorityHeardAgo), nameof(Proto.CommitEvidence.MajorityHeardUs))]
    [MapProperty(nameof(commit.WaitingFor), nameof(Proto.CommitEvidence.WaitingUs))]
    [MapProperty(nameof(commit.CommitRoseAgo), nameof(Proto.CommitEvidence.CommitRoseUs))]
    private static partial Proto.CommitEvidence Write(RaftCommitEvidence commit);

    [MapNestedProperties(nameof(activity.Traffic))]
    [MapProperty(nameof(activity.StartedAt), nameof(Proto.ActivityReply.StartedMs))]
    [MapProperty(nameof(activity.Uptime), nameof(Proto.ActivityReply.UptimeUs))]
    [MapProperty(nameof(activity.Happenings), nameof(Proto.ActivityReply.Events))]
    private static partial Proto.ActivityReply Write(RaftActivity activity);

    [MapProperty(nameof(e.Number), nameof(e.Number), Use = nameof(EventNumber))]
    [MapProperty(nameof(e.At), nameof(Proto.ActivityEvent.AtMs))]
    private static partial Proto.ActivityEvent Write(RaftHappening e);

    [MapProperty(nameof(bucket.UpTo), nameof(Proto.TimeCount.UpToUs))]
    private static partial Proto.TimeCount Write(RaftTimeCount bucket);

    private static partial Proto.MemberRole Write(RaftMemberRole role);

    static Proto.ActionStatus Write(RaftActionStatus actions) => MessageWriter.Write(actions);
    static long Write(DateTimeOffset time) => time.ToUnixTimeMilliseconds();
    static long Write(TimeSpan duration) => Count(duration.Ticks / TimeSpan.TicksPerMicrosecond);

    // Applies to every member of type long. Readers refuse a negative count, and a node whose status does not arrive
    // looks unreachable.
    static long Count(long count) => Math.Max(0, count);

    [UserMapping(Default = false)]
    static int SmallCount(int count) => Math.Max(0, count);

    [UserMapping(Default = false)]
    static long EventNumber(long number) => WireChecks.Sequence(number, "number");

    [UserMapping(Default = false)]
    static string Address(string address) => WireChecks.Address(address);
}
