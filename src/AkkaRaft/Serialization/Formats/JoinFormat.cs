using Data = AkkaRaft.Serialization.Proto.JoinProbe.Types.Data;

namespace AkkaRaft.Serialization;

/// <summary>Maps the probe, by which auto-join nodes learn each other's state, to and from Protobuf.</summary>
internal static class JoinFormat
{
    public static Proto.JoinProbe Write(JoinProbe probe) => new()
    {
        Header = PeerFormat.Write(probe.Header),
        IsReply = probe.IsReply,
        Data = WireEnum<JoinData, Data>.Write(probe.Report.Data, "state of data"),
        History = probe.Report.RecoveryEpoch,
        Attempts = (uint)probe.Report.Attempts,
        Term = WireChecks.Term(probe.Report.Term.Value).Value,
        Offer = probe.Offer is { } offer ? EntryFormat.Write(offer.Attempt) : null,
        OfferAfter = (uint)(probe.Offer?.After ?? 0),
        Leader = probe.Leader is { } leader ? WireChecks.Address(leader) : "",
        Verdict = probe.Verdict ?? "",
    };

    public static JoinProbe Read(Proto.JoinProbe m)
    {
        var report = new JoinReport(WireEnum<JoinData, Data>.Read(m.Data, "state of data"), m.History,
            Count(m.Attempts), WireChecks.Term(m.Term));
        return new JoinProbe(PeerFormat.Read(m.Header), m.IsReply, report)
        {
            Offer = m.Offer is null
                ? null : new BootstrapOffer(EntryFormat.Read(m.Offer, "offer"), Count(m.OfferAfter)),
            Leader = m.Leader.Length == 0 ? null : WireChecks.Address(m.Leader),
            Verdict = m.Verdict.Length == 0 ? null : m.Verdict,
        };
    }

    static int Count(uint attempts) =>
        attempts <= int.MaxValue ? (int)attempts : throw WireChecks.Bad($"it counts {attempts} attempts");
}
