using Google.Protobuf;

namespace AkkaRaft.Serialization;

internal static class MembershipFormat
{
    public static IMessage Write(MembershipRequest m) => new Proto.MembershipRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        RequestId = m.RequestId,
        Voters = { m.Voters.Select(EntryFormat.Write) },
        Learners = { m.Learners.Select(EntryFormat.Write) },
        Expected = WireChecks.Index(m.Expected.Value, "expected index").Value,
        Joint = WireEnum<JointUse, Proto.JointUse>.Write(m.Joint, "use of joint configurations"),
        Force = m.Force,
    };

    public static IMessage Write(MembershipReply m) => new Proto.MembershipReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Leader = ClientFormat.Write(m.Leader),
        RequestId = m.RequestId,
        Outcome = Write(m.Outcome),
        Index = WireChecks.Index(m.Index.Value, "configuration's index").Value,
        Why = m.Why,
    };

    public static MembershipRequest Read(Proto.MembershipRequest m)
    {
        WireChecks.Version(m.Version);
        return new MembershipRequest(
            WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId,
            [.. m.Voters.Select(EntryFormat.Read)], [.. m.Learners.Select(EntryFormat.Read)],
            WireChecks.Index(m.Expected, "expected index"))
        {
            Joint = WireEnum<JointUse, Proto.JointUse>.Read(m.Joint, "use of joint configurations"),
            Force = m.Force,
        };
    }

    public static MembershipReply Read(Proto.MembershipReply m)
    {
        WireChecks.Version(m.Version);
        return new MembershipReply(
            WireChecks.Node(m.From), ClientFormat.Read(m.Leader), m.RequestId, Read(m.Outcome),
            WireChecks.Index(m.Index, "configuration's index"), m.Why);
    }

    public static Proto.ConfigurationStatus Write(RaftConfiguration configuration) => new()
    {
        Index = WireChecks.Index(configuration.Index.Value, "configuration's index").Value,
        Committed = configuration.IsCommitted,
        RecoveryMark = configuration.RecoveryMark,
        Members = { configuration.Members.Select(Write) },
    };

    public static RaftConfiguration Read(Proto.ConfigurationStatus configuration) =>
        new(WireChecks.Index(configuration.Index, "configuration's index"), configuration.Committed,
            [.. configuration.Members.Select(Read)])
        {
            RecoveryMark = configuration.RecoveryMark,
        };

    static Proto.MemberStatus Write(RaftConfigurationMember member) => new()
    {
        Member = EntryFormat.Write(new Member(member.Id, member.Address)
            { Storage = member.Storage, PromoteWhenCaughtUp = member.PromoteWhenCaughtUp }),
        Role = WireEnum<RaftMemberRole, Proto.MemberRole>.Write(member.Role, "role of a member"),
        VotedBefore = member.VotedBefore,
    };

    static RaftConfigurationMember Read(Proto.MemberStatus status)
    {
        var member = EntryFormat.Read(WireChecks.Present(status.Member, "member"));
        var role = WireEnum<RaftMemberRole, Proto.MemberRole>.Read(status.Role, "role of a member");
        return new RaftConfigurationMember(member.Id, member.Address, role)
        {
            Storage = member.Storage, PromoteWhenCaughtUp = member.PromoteWhenCaughtUp,
            VotedBefore = status.VotedBefore,
        };
    }

    static Proto.MembershipOutcome Write(MembershipOutcome outcome) =>
        WireEnum<MembershipOutcome, Proto.MembershipOutcome>.Write(outcome, "membership outcome");

    static MembershipOutcome Read(Proto.MembershipOutcome outcome) =>
        WireEnum<MembershipOutcome, Proto.MembershipOutcome>.Read(outcome, "membership outcome");
}
