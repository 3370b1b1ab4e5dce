using System.Diagnostics;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads one request of a client's batch.</summary>
/// <param name="what">"command" or "query", for errors.</param>
internal readonly struct RequestForm(string what) : ICallForm<ClientRequest>
{
    const uint RequestId = (Proto.ClientRequest.RequestIdFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestBody = (Proto.ClientRequest.BodyFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint RequestSequence = (Proto.ClientRequest.SequenceFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestTrace = (Proto.ClientRequest.TraceFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint RequestWithin = (Proto.ClientRequest.AnswerWithinMsFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestOwner = (Proto.ClientRequest.KeyOwnerFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint RequestRetry = (Proto.ClientRequest.RetryFieldNumber << 3) | (uint)WireFormat.WireType.Varint;

    public bool TryPack(ClientRequest request, out CallRecord record)
    {
        var within = (uint)(request.AnswerWithin.Ticks / TimeSpan.TicksPerMillisecond);
        record = new CallRecord(request.RequestId, request.Sequence, within, request.Body);
        return request is { Retry: 0, KeyOwner: 0 } && request.Trace == default && CallRecord.Suits(request.Body);
    }

    public ClientRequest Unpack(in CallRecord record) => new(record.RequestId, WireChecks.Present(record.Value, what))
        { Sequence = record.Number, AnswerWithin = TimeSpan.FromMilliseconds(record.Milliseconds) };

    public int MaxSizeOf(ClientRequest request) => ElementsWriter.MaxSizeOf(request);

    public ClientRequest ReadMessage(ReadOnlyMemory<byte> message) =>
        TryRead(message) ?? Read(Parser<Proto.ClientRequest>.Read(message.Span));

    public void WriteMessage(ref BackwardWriter writer, ClientRequest request)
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

    ClientRequest Read(Proto.ClientRequest request) =>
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
    ClientRequest? TryRead(ReadOnlyMemory<byte> request)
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
}
