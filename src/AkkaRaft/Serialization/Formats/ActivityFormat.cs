using Google.Protobuf;

namespace AkkaRaft.Serialization;

internal static class ActivityFormat
{
    public static IMessage Write(ActivityRequest m) => new Proto.NodeQuestion
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
    };

    public static ActivityRequest ReadRequest(Proto.NodeQuestion m)
    {
        WireChecks.Version(m.Version);
        return new ActivityRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group));
    }

    public static IMessage Write(ActivityReply m)
    {
        var (told, traffic) = (m.Activity, m.Activity.Traffic);
        return new Proto.ActivityReply
        {
            Version = WireChecks.FormatVersion,
            Node = WireChecks.Node(told.Node.Value).Value,
            StartedMs = told.StartedAt.ToUnixTimeMilliseconds(),
            UptimeUs = StatusFormat.Micros(told.Uptime),
            Happenings = { told.Happenings.Select(Write) },
            Committed = StatusFormat.Count(traffic.Committed),
            Refused = StatusFormat.Count(traffic.Refused),
            Unknown = StatusFormat.Count(traffic.Unknown),
            CommitTimes =
            {
                traffic.CommitTimes.Select(step => new Proto.TimeCount
                    { UpToUs = StatusFormat.Micros(step.UpTo), Count = StatusFormat.Count(step.Count) }),
            },
        };
    }

    public static ActivityReply Read(Proto.ActivityReply m)
    {
        WireChecks.Version(m.Version);
        return new ActivityReply(new RaftActivity(
            WireChecks.Node(m.Node), EntryFormat.Time(m.StartedMs), StatusFormat.Time(m.UptimeUs))
        {
            Happenings = [.. m.Happenings.Select(Read)],
            Traffic = new RaftTraffic
            {
                Committed = StatusFormat.Count(m.Committed),
                Refused = StatusFormat.Count(m.Refused),
                Unknown = StatusFormat.Count(m.Unknown),
                CommitTimes = [.. m.CommitTimes.Select(step =>
                    new RaftTimeCount(StatusFormat.Time(step.UpToUs), StatusFormat.Count(step.Count)))],
            },
        });
    }

    static Proto.Happening Write(RaftHappening happening)
    {
        var written = new Proto.Happening
        {
            Number = WireChecks.Sequence(happening.Number, "number"),
            AtMs = happening.At.ToUnixTimeMilliseconds(),
            Kind = WireEnum<RaftHappeningKind, Proto.HappeningKind>.Write(happening.Kind, "kind of event"),
            Text = happening.Text,
        };
        if (happening.Leader is { } leader) written.Leader = WireChecks.Node(leader.Value).Value;
        if (happening.Term is { } term) written.Term = WireChecks.Term(term.Value).Value;
        if (happening.MembersSince is { } since) written.MembersSince = WireChecks.Index(since.Value, "members").Value;
        return written;
    }

    static RaftHappening Read(Proto.Happening happening) => new(WireChecks.Sequence(happening.Number, "number"),
        EntryFormat.Time(happening.AtMs), Enum.IsDefined(happening.Kind)
            ? WireEnum<RaftHappeningKind, Proto.HappeningKind>.Read(happening.Kind, "kind of event")
            : RaftHappeningKind.Node, happening.Text)
    {
        Leader = happening.HasLeader ? WireChecks.Node(happening.Leader) : null,
        Term = happening.HasTerm ? WireChecks.Term(happening.Term) : null,
        MembersSince = happening.HasMembersSince ? WireChecks.Index(happening.MembersSince, "members") : null,
    };
}
