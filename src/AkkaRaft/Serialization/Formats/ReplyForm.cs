using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads one reply of a node's batch.</summary>
internal readonly struct ReplyForm : ICallForm<ClientReply>
{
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
    const uint ReplyWatchStamp = (Proto.ClientReply.WatchStampFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyDenied = (Proto.ClientReply.DeniedFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyOutcome = (Proto.ClientReply.OutcomeFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyIndex = (Proto.ClientReply.IndexFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplyValue = (Proto.ClientReply.ValueFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyError = (Proto.ClientReply.ErrorFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint ReplyRetryAfter = (Proto.ClientReply.RetryAfterMsFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint ReplySession = (Proto.ClientReply.SessionFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;

    // All other fields belong to errors.
    public bool TryPack(ClientReply reply, out CallRecord record)
    {
        record = new CallRecord(reply.RequestId, WireChecks.Index(reply.Index.Value, "index").Value, 0, reply.Value);
        return reply is { Outcome: ClientOutcome.Ok, Error: null, Failure: null, Session: null, WatchStamp: 0 }
            && CallRecord.Suits(reply.Value);
    }

    public ClientReply Unpack(in CallRecord record) =>
        new(record.RequestId, ClientOutcome.Ok, WireChecks.Index(record.Number, "index"), record.Value, null);

    public int MaxSizeOf(ClientReply reply) => ElementsWriter.MaxSizeOf(reply);

    public ClientReply ReadMessage(ReadOnlyMemory<byte> message) =>
        TryRead(message) ?? Read(Parser<Proto.ClientReply>.Read(message.Span));

    public void WriteMessage(ref BackwardWriter writer, ClientReply reply)
    {
        writer.Int64(ReplyWatchStamp, reply.WatchStamp);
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

    // The fast path for successful replies, like that of RequestForm.
    static ClientReply? TryRead(ReadOnlyMemory<byte> reply)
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
        WatchStamp = reply.WatchStamp,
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
