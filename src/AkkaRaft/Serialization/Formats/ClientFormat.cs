namespace AkkaRaft.Serialization;

/// <summary>Writes and reads batches of client requests and replies. This is a hot path.</summary>
internal static class ClientFormat
{
    public static byte[] Write(ProposeBatch m)
    {
        var written = WriteBatch(m.Cluster, m.Group, m.HighestFormat);
        SessionFormat.Write(m, written);
        return Write(written, m, new RequestForm("command"));
    }

    public static byte[] Write(QueryBatch m)
    {
        var written = WriteBatch(m.Cluster, m.Group, m.HighestFormat);
        ReadFormat.Write(m.Options, written);
        if (m.Canceled.Count > 0) written.Canceled.AddRange(m.Canceled);
        return Write(written, m, new RequestForm("query"));
    }

    public static byte[] Write(ClientReplyBatch m)
    {
        var written = new Proto.ClientReplyBatch
        {
            Version = m.IsPacked ? PackedCalls.Version : WireChecks.FormatVersion,
            From = WireChecks.Node(m.From.Value).Value,
            Leader = Write(m.Leader),
        };
        return m.IsPacked
            ? PackedCalls.Write(written, m.Replies, default(ReplyForm))
            : ElementsWriter.Write(written, m.Replies);
    }

    public static ProposeBatch ReadProposals(byte[] bytes)
    {
        var (m, requests) = ReadRequests(bytes, new RequestForm("command"));
        if (m.Version != PackedCalls.Version) WireChecks.Version(m.Version, SessionFormat.OrderedBatchVersion);
        var batch = new ProposeBatch(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), requests)
        {
            HighestFormat = WireChecks.ReadFormatNumber(m.HighestFormat),
            IsPacked = m.Version == PackedCalls.Version,
        };

        return SessionFormat.Read(m, batch);
    }

    public static QueryBatch ReadQueries(byte[] bytes)
    {
        var (m, requests) = ReadRequests(bytes, new RequestForm("query"));
        return new QueryBatch(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), requests)
        {
            Options = ReadFormat.Read(m),
            HighestFormat = WireChecks.ReadFormatNumber(m.HighestFormat),
            IsPacked = m.Version == PackedCalls.Version,
            Canceled = m.Canceled.Count == 0 ? Array.Empty<long>() : [.. m.Canceled],
        };
    }

    public static ClientReplyBatch ReadReplies(byte[] bytes)
    {
        var messages = MessageParts.Of(bytes, Proto.ClientReplyBatch.RepliesFieldNumber);
        var records = PackedCalls.Split(messages.Head);
        var m = Parser<Proto.ClientReplyBatch>.Read(records.Head.Span);
        var replies = ReadCalls<ClientReply, ReplyForm>(m.Version, messages, m.Packed, records.Last, default);
        return new ClientReplyBatch(WireChecks.Node(m.From), Read(m.Leader), replies)
            { IsPacked = m.Version == PackedCalls.Version };
    }

    static byte[] Write(Proto.ClientRequestBatch written, IClientBatch batch, RequestForm form)
    {
        if (!batch.IsPacked) return ElementsWriter.Write(written, batch.Requests, form);
        written.Version = PackedCalls.Version;
        return PackedCalls.Write(written, batch.Requests, form);
    }

    static (Proto.ClientRequestBatch Head, ClientRequest[] Requests) ReadRequests(byte[] bytes, RequestForm form)
    {
        var messages = MessageParts.Of(bytes, Proto.ClientRequestBatch.RequestsFieldNumber);
        var records = PackedCalls.Split(messages.Head);
        var m = Parser<Proto.ClientRequestBatch>.Read(records.Head.Span);
        return (m, ReadCalls<ClientRequest, RequestForm>(m.Version, messages, m.Packed, records.Last, form));
    }

    static TCall[] ReadCalls<TCall, TForm>(uint version, MessageParts messages, Proto.PackedCalls? packed,
        ReadOnlyMemory<byte> records, TForm form)
        where TForm : struct, ICallForm<TCall>
    {
        WireChecks.Version(version);
        if (version == PackedCalls.Version ? messages.Elements.Count > 0 : packed is not null)
            throw WireChecks.Bad($"it has calls in another form than that of its version, {version}");
        if (version == PackedCalls.Version) return PackedCalls.Read<TCall, TForm>(packed, records, form);
        var calls = new TCall[messages.Elements.Count];
        for (var i = 0; i < calls.Length; i++) calls[i] = form.ReadMessage(messages.Elements[i]);
        return calls;
    }

    static Proto.ClientRequestBatch WriteBatch(ClusterId cluster, GroupId group, int highestFormat) => new()
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(cluster.Value).Value,
        Group = WireChecks.Group(group.Value).Value,
        HighestFormat = WireChecks.WriteFormatNumber(highestFormat),
    };

    public static Proto.LeaderHint Write(LeaderHint hint)
    {
        // Until it learns of a format with JSON, a client of release 0.6 sends Hyperion.
        var written = new Proto.LeaderHint { Term = WireChecks.Term(hint.Term.Value).Value, Format = Formats.Oldest };
        written.KeepsOrder = hint.KeepsOrder;
        written.ReadsPacked = hint.ReadsPacked;
        if (hint.Leader is { } leader) written.Leader = WireChecks.Node(leader.Value).Value;
        if (hint.Address is { } address) written.Address = WireChecks.Address(address);
        return written;
    }

    public static LeaderHint Read(Proto.LeaderHint? hint)
    {
        WireChecks.Present(hint, "leader hint");
        return new LeaderHint(
            WireChecks.Term(hint.Term), hint.HasLeader ? WireChecks.Node(hint.Leader)
                : null, hint.HasAddress ? WireChecks.Address(hint.Address) : null)
        {
            KeepsOrder = hint.KeepsOrder,
            ReadsPacked = hint.ReadsPacked,
        };
    }
}
