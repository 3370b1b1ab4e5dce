using Google.Protobuf;

namespace AkkaRaft.Serialization;

internal static class TransferFormat
{
    public static IMessage Write(TransferRequest m)
    {
        var written = new Proto.TransferRequest
        {
            Version = WireChecks.FormatVersion,
            Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
            Group = WireChecks.Group(m.Group.Value).Value,
            RequestId = m.RequestId,
        };
        if (m.To is { } to) written.To = WireChecks.Node(to.Value).Value;
        return written;
    }

    public static IMessage Write(TransferReply m) => new Proto.TransferReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Leader = ClientFormat.Write(m.Leader),
        RequestId = m.RequestId,
        Outcome = Write(m.Outcome),
        Why = m.Why,
    };

    public static TransferRequest Read(Proto.TransferRequest m)
    {
        WireChecks.Version(m.Version);
        return new TransferRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId,
            m.HasTo ? WireChecks.Node(m.To) : null);
    }

    public static TransferReply Read(Proto.TransferReply m)
    {
        WireChecks.Version(m.Version);
        return new TransferReply(WireChecks.Node(m.From), ClientFormat.Read(m.Leader), m.RequestId, Read(m.Outcome),
            m.Why);
    }

    static Proto.TransferOutcome Write(TransferOutcome outcome) =>
        WireEnum<TransferOutcome, Proto.TransferOutcome>.Write(outcome, "transfer outcome");

    static TransferOutcome Read(Proto.TransferOutcome outcome) =>
        WireEnum<TransferOutcome, Proto.TransferOutcome>.Read(outcome, "transfer outcome");
}
