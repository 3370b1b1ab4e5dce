using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>What commands that threw on one replica did on another.</summary>
internal static class OutcomeFormat
{
    public static IMessage Write(OutcomeRequest m) => new Proto.OutcomeRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        From = WireChecks.Node(m.From.Value).Value,
        Term = m.Term.Value,
        Commands = { m.Commands.Select(index => index.Value) },
    };

    public static IMessage Write(OutcomeReply m) => new Proto.OutcomeReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Term = m.Term.Value,
        Commands = { m.Outcomes.Select(one => one.Command.Value) },
        Outcomes =
            { m.Outcomes.Select(one => WireEnum<ReplicaOutcome, Proto.ReplicaOutcome>.Write(one.Outcome, "outcome")) },
    };

    public static OutcomeRequest Read(Proto.OutcomeRequest m)
    {
        WireChecks.Version(m.Version);
        return new OutcomeRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), WireChecks.Node(m.From),
            WireChecks.Term(m.Term), [.. m.Commands.Select(IndexOf)]);
    }

    public static OutcomeReply Read(Proto.OutcomeReply m)
    {
        WireChecks.Version(m.Version);
        if (m.Commands.Count != m.Outcomes.Count) throw WireChecks.Bad("it does not have one outcome for each command");
        return new OutcomeReply(WireChecks.Node(m.From), WireChecks.Term(m.Term), [.. m.Commands.Zip(m.Outcomes,
            (index, one) => (IndexOf(index), WireEnum<ReplicaOutcome, Proto.ReplicaOutcome>.Read(one, "outcome")))]);
    }

    static LogIndex IndexOf(long command) => WireChecks.Index(command, "command's index");
}
