using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Checks of the replicas' states, and resyncs.</summary>
internal static class StateCheckFormat
{
    public static IMessage Write(VerifyRequest m) => new Proto.VerifyRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        RequestId = m.RequestId,
    };

    public static IMessage Write(VerifyReply m) => new Proto.VerifyReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Leader = ClientFormat.Write(m.Leader),
        RequestId = m.RequestId,
        Check = m.Check is { } check ? Write(check) : null,
    };

    public static IMessage Write(DigestRequest m) => new Proto.DigestRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        Range = Write(m.Range),
    };

    public static IMessage Write(DigestReply m)
    {
        var written = new Proto.DigestReply
        {
            Version = WireChecks.FormatVersion,
            From = WireChecks.Node(m.From.Value).Value,
            Range = Write(m.Range),
            Contracts = m.Contracts,
            Rows = m.Rows,
            Hashes = { m.Hashes },
            Key = ByteString.CopyFrom([.. m.Key]),
        };
        if (m.WhyNone is { } why) written.WhyNone = why;
        if (m.Table is { } table) written.Table = table;
        return written;
    }

    public static IMessage Write(ResyncRequest m) => new Proto.ResyncRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        RequestId = m.RequestId,
        Source = WireChecks.Node(m.Source.Value).Value,
    };

    public static IMessage Write(ResyncReply m) => new Proto.ResyncReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        RequestId = m.RequestId,
        Outcome = WireEnum<ResyncOutcome, Proto.ResyncOutcome>.Write(m.Outcome, "resync outcome"),
        Why = m.Why,
    };

    public static VerifyRequest Read(Proto.VerifyRequest m)
    {
        WireChecks.Version(m.Version);
        return new VerifyRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId);
    }

    public static VerifyReply Read(Proto.VerifyReply m)
    {
        WireChecks.Version(m.Version);
        return new VerifyReply(WireChecks.Node(m.From), ClientFormat.Read(m.Leader), m.RequestId,
            m.Check is { } check ? Read(check) : null);
    }

    public static DigestRequest Read(Proto.DigestRequest m)
    {
        WireChecks.Version(m.Version);
        return new DigestRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), Read(m.Range));
    }

    public static DigestReply Read(Proto.DigestReply m)
    {
        WireChecks.Version(m.Version);
        return new DigestReply(WireChecks.Node(m.From), Read(m.Range))
        {
            WhyNone = m.HasWhyNone ? m.WhyNone : null,
            Contracts = m.Contracts,
            Rows = WireChecks.Index(m.Rows, "number of rows").Value,
            Hashes = [.. m.Hashes],
            Table = m.HasTable ? m.Table : null,
            Key = [.. m.Key.Span],
        };
    }

    public static ResyncRequest Read(Proto.ResyncRequest m)
    {
        WireChecks.Version(m.Version);
        return new ResyncRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId,
            WireChecks.Node(m.Source));
    }

    public static ResyncReply Read(Proto.ResyncReply m)
    {
        WireChecks.Version(m.Version);
        return new ResyncReply(WireChecks.Node(m.From), m.RequestId,
            WireEnum<ResyncOutcome, Proto.ResyncOutcome>.Read(m.Outcome, "resync outcome"), m.Why);
    }

    public static Proto.StateCheckStatus Write(RaftStateCheckStatus status) => new()
    {
        Checked = status.CheckedAt.Value,
        Equal = status.EqualAt.Value,
        Divergence = Write(status.Divergence),
    };

    public static RaftStateCheckStatus Read(Proto.StateCheckStatus status) =>
        new(Index(status.Checked), Index(status.Equal), Read(status.Divergence));

    static Proto.StateCheck Write(RaftStateCheck check) => new()
    {
        Index = check.Index.Value,
        Compared = { check.Compared.Select(node => node.Value) },
        Skipped = { check.Skipped.Select(skipped =>
            new Proto.StateCheck.Types.Skipped { Node = skipped.Node.Value, Reason = skipped.Reason }) },
        Divergence = Write(check.Divergence),
    };

    static RaftStateCheck Read(Proto.StateCheck check) => new(Index(check.Index),
        [.. check.Compared.Select(WireChecks.Node)],
        [.. check.Skipped.Select(skipped => new RaftSkippedReplica(WireChecks.Node(skipped.Node), skipped.Reason))],
        Read(check.Divergence));

    static Proto.Divergence? Write(RaftDivergence? found)
    {
        if (found is null) return null;
        var written = new Proto.Divergence
        {
            After = found.After.Value,
            Index = found.Index.Value,
            Replicas = { found.Replicas.Select(nodes =>
                new Proto.Divergence.Types.Replicas { Nodes = { nodes.Select(node => node.Value) } }) },
        };
        if (found.Table is { } table) written.Table = table;
        if (found.Key is { } key) written.Key = key;
        return written;
    }

    static RaftDivergence? Read(Proto.Divergence? found) => found switch
    {
        null => null,
        { Replicas: var all } when all.Count < 2 || all.Any(replicas => replicas.Nodes.Count == 0) =>
            throw WireChecks.Bad("its divergence does not name two sets of nodes"),
        _ => new RaftDivergence(Index(found.After), Index(found.Index),
            [.. found.Replicas.Select(replicas => replicas.Nodes.Select(WireChecks.Node).ToList())])
        {
            Table = found.HasTable ? found.Table : null,
            Key = found.HasKey ? found.Key : null,
        },
    };

    static Proto.DigestRange Write(DigestRange range) =>
        new() { Check = EntryFormat.Write(range.Check), First = range.First, Step = range.Step, Parts = range.Parts };

    static DigestRange Read(Proto.DigestRange? range) =>
        range is { First: >= 0, Step: > 0, Parts: > 0 and <= DigestRange.MaxParts }
            ? new DigestRange(EntryFormat.Read(range.Check, "check"), range.First, range.Step, range.Parts)
            : throw WireChecks.Bad("it has no valid range of rows");

    static LogIndex Index(long value) => WireChecks.Index(value, "index of a check");
}
