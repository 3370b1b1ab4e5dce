using System.Diagnostics;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads batches of client requests and replies. This is a hot path.</summary>
internal static class ClientFormat
{
    const uint RequestId = (Proto.ClientRequest.RequestIdFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestBody = (Proto.ClientRequest.BodyFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint RequestSequence = (Proto.ClientRequest.SequenceFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestTrace = (Proto.ClientRequest.TraceFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint RequestWithin = (Proto.ClientRequest.AnswerWithinMsFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestOwner = (Proto.ClientRequest.KeyOwnerFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestRetry = (Proto.ClientRequest.RetryFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyRefused = (Proto.ClientReply.RefusedCopiesFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyRefusalData =
        (Proto.ClientReply.RefusalDataFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyRequestId = (Proto.ClientReply.RequestIdFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyNotAgreed = (Proto.ClientReply.NotAgreedFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyFailure = (Proto.ClientReply.FailureFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyTooLarge = (Proto.ClientReply.TooLargeFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyRefusal = (Proto.ClientReply.RefusalFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyKeyUnsupported =
        (Proto.ClientReply.KeyUnsupportedFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyAwaitsIndex = (Proto.ClientReply.AwaitsIndexFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyDenied = (Proto.ClientReply.DeniedFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyOutcome = (Proto.ClientReply.OutcomeFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyIndex = (Proto.ClientReply.IndexFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyValue = (Proto.ClientReply.ValueFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyError = (Proto.ClientReply.ErrorFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyRetryAfter = (Proto.ClientReply.RetryAfterMsFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplySession = (Proto.ClientReply.SessionFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;

    /// <summary>Maps a batch without its requests, which <see cref="ElementsWriter"/> adds.</summary>
    public static Proto.ClientRequestBatch Write(ProposeBatch m)
    {
        var written = WriteBatch(m.Cluster, m.Group, m.HighestFormat);
        SessionFormat.Write(m, written);
        return written;
    }

    /// <summary>Maps a batch without its requests, which <see cref="ElementsWriter"/> adds.</summary>
    public static Proto.ClientRequestBatch Write(QueryBatch m)
    {
        var written = WriteBatch(m.Cluster, m.Group, m.HighestFormat);
        ReadFormat.Write(m.Options, written);
        if (m.Canceled.Count > 0) written.Canceled.AddRange(m.Canceled);
        return written;
    }

    /// <summary>Maps a batch without its replies, which <see cref="ElementsWriter"/> adds.</summary>
    public static Proto.ClientReplyBatch Write(ClientReplyBatch m) => new()
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Leader = Write(m.Leader),
    };

    public static ProposeBatch ReadProposals(byte[] bytes)
    {
        var parts = MessageParts.Of(bytes, Proto.ClientRequestBatch.RequestsFieldNumber);
        var m = Parser<Proto.ClientRequestBatch>.Read(parts.Head.Span);
        WireChecks.Version(m.Version, SessionFormat.OrderedBatchVersion);
        return SessionFormat.Read(m,
            new ProposeBatch(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), Read(parts.Elements, "command"))
                { HighestFormat = WireChecks.ReadFormatNumber(m.HighestFormat) });
    }

    public static QueryBatch ReadQueries(byte[] bytes)
    {
        var parts = MessageParts.Of(bytes, Proto.ClientRequestBatch.RequestsFieldNumber);
        var m = Parser<Proto.ClientRequestBatch>.Read(parts.Head.Span);
        WireChecks.Version(m.Version);
        return new QueryBatch(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), Read(parts.Elements, "query"))
        {
            Options = ReadFormat.Read(m),
            HighestFormat = WireChecks.ReadFormatNumber(m.HighestFormat),
            Canceled = m.Canceled.Count == 0 ? Array.Empty<long>() : [.. m.Canceled],
        };
    }

    public static ClientReplyBatch ReadReplies(byte[] bytes)
    {
        var parts = MessageParts.Of(bytes, Proto.ClientReplyBatch.RepliesFieldNumber);
        var m = Parser<Proto.ClientReplyBatch>.Read(parts.Head.Span);
        WireChecks.Version(m.Version);
        var replies = new ClientReply[parts.Elements.Count];
        for (var i = 0; i < replies.Length; i++)
            replies[i] = TryReadReply(parts.Elements[i])
                ?? Read(Parser<Proto.ClientReply>.Read(parts.Elements[i].Span));
        return new ClientReplyBatch(WireChecks.Node(m.From), Read(m.Leader), replies);
    }

    static Proto.ClientRequestBatch WriteBatch(ClusterId cluster, GroupId group, int highestFormat) => new()
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(cluster.Value).Value,
        Group = WireChecks.Group(group.Value).Value,
        HighestFormat = WireChecks.WriteFormatNumber(highestFormat),
    };

    static ClientRequest[] Read(IReadOnlyList<ReadOnlyMemory<byte>> requests, string what)
    {
        var read = new ClientRequest[requests.Count];
        for (var i = 0; i < read.Length; i++)
            read[i] = TryReadRequest(requests[i], what)
                ?? Read(Parser<Proto.ClientRequest>.Read(requests[i].Span), what);
        return read;
    }

    static ClientRequest Read(Proto.ClientRequest request, string what) =>
        new(request.RequestId, EntryFormat.Read(request.Body, what))
        {
            Sequence = request.Sequence,
            Trace = TraceFormat.Read(request.Trace.Span),
            AnswerWithin = TimeSpan.FromMilliseconds(request.AnswerWithinMs),
            Retry = request.Retry,
            KeyOwner = request.KeyOwner,
        };

    // The fast path, for the layout that our writer produces: each field at most once, in order. Returns null for any
    // other layout, which the generated parser then reads.
    static ClientRequest? TryReadRequest(ReadOnlyMemory<byte> request, string what)
    {
        var (id, sequence, within, retry, owner) = (0L, 0L, 0u, 0, 0UL);
        Payload? body = null;
        ActivityContext trace = default;
        var fields = new MessageFields(request);
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case RequestId:
                    id = fields.Int64();
                    break;
                case RequestBody:
                    body = EntryFormat.TryRead(fields.Bytes(), what);
                    break;
                case RequestSequence:
                    sequence = fields.Int64();
                    break;
                case RequestTrace:
                    trace = TraceFormat.Read(fields.Bytes().Span);
                    break;
                case RequestWithin:
                    within = (uint)fields.Int64();
                    break;
                case RequestRetry:
                    retry = (int)fields.Int64();
                    break;
                case RequestOwner:
                    owner = (ulong)fields.Int64();
                    break;
                default:
                    return null;
            }
        }

        return body is not null && fields.AreInOrder
            ? new ClientRequest(id, body)
            {
                Sequence = sequence, Trace = trace, AnswerWithin = TimeSpan.FromMilliseconds(within), Retry = retry,
                KeyOwner = owner,
            }
            : null;
    }

    public static Proto.LeaderHint Write(LeaderHint hint)
    {
        // Until it learns of a format with JSON, a client of release 0.6 sends Hyperion.
        var written = new Proto.LeaderHint { Term = WireChecks.Term(hint.Term.Value).Value, Format = Formats.Oldest };
        written.KeepsOrder = hint.KeepsOrder;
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
        };
    }

    public static void Write(ref BackwardWriter writer, ClientReply reply)
    {
        if (reply.AwaitsIndex) writer.Int64(ReplyAwaitsIndex, 1);
        if (reply.RefusalData is { } refusal)
        {
            var end = writer.Start;
            writer.Message(NoteFormat.Write(refusal));
            writer.Frame(ReplyRefusalData, end);
        }

        writer.Int64(ReplyRefused, reply.Refused.Bits);
        if (reply.IsDenied) writer.Int64(ReplyDenied, 1);
        if (reply.IsIdempotencyUnsupported) writer.Int64(ReplyKeyUnsupported, 1);
        if (reply.IsRefusal) writer.Int64(ReplyRefusal, 1);
        if (reply.IsTooLarge) writer.Int64(ReplyTooLarge, 1);
        if (reply.Failure is { } failure)
        {
            var end = writer.Start;
            writer.Message(NoteFormat.Write(failure));
            writer.Frame(ReplyFailure, end);
        }

        if (reply.Outcome == ClientOutcome.NotAgreed) writer.Int64(ReplyNotAgreed, 1);
        if (reply.Session is { } grant)
        {
            var end = writer.Start;
            writer.Message(SessionFormat.Write(grant));
            writer.Frame(ReplySession, end);
        }

        if (reply.RetryAfter is { } wait) writer.Int64(ReplyRetryAfter, WireChecks.Milliseconds(wait));
        if (reply.Error is { } error) writer.Text(ReplyError, error);
        if (reply.Value is { } value)
        {
            var end = writer.Start;
            EntryFormat.Write(ref writer, value);
            writer.Frame(ReplyValue, end);
        }

        writer.Int64(ReplyIndex, WireChecks.Index(reply.Index.Value, "index").Value);
        writer.Int64(ReplyOutcome, (long)Write(reply.Outcome));
        writer.Int64(ReplyRequestId, reply.RequestId);
    }

    public static void Write(ref BackwardWriter writer, ClientRequest request)
    {
        writer.Int64(RequestOwner, (long)request.KeyOwner);
        writer.Int64(RequestRetry, request.Retry);
        writer.Int64(RequestWithin, request.AnswerWithin.Ticks / TimeSpan.TicksPerMillisecond);
        if (request.Trace != default)
        {
            Span<byte> trace = stackalloc byte[TraceFormat.Size];
            TraceFormat.Write(request.Trace, trace);
            writer.Bytes(RequestTrace, trace);
        }

        writer.Int64(RequestSequence, request.Sequence);
        var end = writer.Start;
        EntryFormat.Write(ref writer, request.Body);
        writer.Frame(RequestBody, end);
        writer.Int64(RequestId, request.RequestId);
    }

    // The fast path for successful replies, like TryReadRequest.
    static ClientReply? TryReadReply(ReadOnlyMemory<byte> reply)
    {
        var (id, outcome, index) = (0L, 0L, 0L);
        Payload? value = null;
        var fields = new MessageFields(reply);
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case ReplyRequestId:
                    id = fields.Int64();
                    break;
                case ReplyOutcome:
                    outcome = fields.Int64();
                    break;
                case ReplyIndex:
                    index = fields.Int64();
                    break;
                case ReplyValue when EntryFormat.TryRead(fields.Bytes(), "result") is { } result:
                    value = result;
                    break;
                default:
                    return null;
            }
        }

        return fields.AreInOrder && outcome == (long)Proto.ClientOutcome.Ok
            ? new ClientReply(id, ClientOutcome.Ok, WireChecks.Index(index, "index"), value, null)
            : null;
    }

    static ClientReply Read(Proto.ClientReply reply) => new(
        reply.RequestId, reply.NotAgreed
            ? ClientOutcome.NotAgreed
            : WireEnum<ClientOutcome, Proto.ClientOutcome>.Read(reply.Outcome, "client outcome"),
        WireChecks.Index(reply.Index, "index"),
        reply.Value is null ? null : EntryFormat.Read(reply.Value, "result"), reply.HasError ? reply.Error : null)
    {
        Session = reply.Session is { } grant ? SessionFormat.Read(grant) : null,
        Failure = reply.Failure is { } failure ? NoteFormat.Read(failure) : null,
        IsTooLarge = reply.TooLarge,
        IsRefusal = reply.Refusal,
        RefusalData = NoteFormat.Read(reply.RefusalData),
        IsIdempotencyUnsupported = reply.KeyUnsupported,
        IsDenied = reply.Denied,
        AwaitsIndex = reply.AwaitsIndex,
        Refused = new RequestCopies(reply.RefusedCopies),
        RetryAfter = reply.RetryAfterMs > 0 ? TimeSpan.FromMilliseconds(reply.RetryAfterMs) : null,
    };

    static Proto.ClientOutcome Write(ClientOutcome outcome) => outcome switch
    {
        ClientOutcome.Ok => Proto.ClientOutcome.Ok,
        ClientOutcome.NotLeader => Proto.ClientOutcome.NotLeader,
        ClientOutcome.Overloaded => Proto.ClientOutcome.Overloaded,
        ClientOutcome.Unknown => Proto.ClientOutcome.Unknown,
        // A flag of the reply tells these two apart.
        ClientOutcome.Rejected or ClientOutcome.NotAgreed => Proto.ClientOutcome.Rejected,
        ClientOutcome.ResultUnavailable => Proto.ClientOutcome.ResultUnavailable,
        ClientOutcome.QueryFailed => Proto.ClientOutcome.QueryFailed,
        ClientOutcome.SessionExpired => Proto.ClientOutcome.SessionExpired,
        ClientOutcome.TooStale => Proto.ClientOutcome.TooStale,
        _ => throw WireChecks.Bad($"there is no client outcome {outcome}"),
    };
}
