using System.Buffers;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes a message with many entries, requests or replies into a pooled buffer.</summary>
internal static class ElementsWriter
{
    const int Framing = 6;

    // An upper bound for the size of a request or reply without its payload and text.
    const int Overhead = 96;
    const int MaxBytesPerChar = 3;

    delegate void Writer<in T>(ref BackwardWriter writer, T element);

    /// <summary>Serializes the head, followed by the entries as the message's last field.</summary>
    public static byte[] Write(IMessage head, int field, EntryId previous, IReadOnlyList<LogEntry> entries) =>
        entries.Count == 0 ? head.ToByteArray() : WritePooled(head, field, previous, entries).Take();

    /// <summary>Serializes the head and the entries, and returns the pooled buffer instead of a copy.</summary>
    public static PooledBytes WritePooled(IMessage head, int field, EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        EntryFormat.CheckOrder(previous, entries);
        var elements = entries.Parts().ToList().ConvertAll(part => part.Cut());
        return Write(head, field, elements, static entry => entry.Size, EntryFormat.Write);
    }

    /// <summary>Serializes one entry of any kind.</summary>
    public static ReadOnlyMemory<byte> Write(LogEntry entry)
    {
        var bytes = new byte[entry.Size + Framing];
        var writer = new BackwardWriter(bytes);
        EntryFormat.Write(ref writer, entry);
        return bytes.AsMemory(writer.Start);
    }

    /// <summary>Serializes a batch, with the requests between its other fields, in field number order.</summary>
    public static byte[] Write(Proto.ClientRequestBatch batch, IReadOnlyList<ClientRequest> requests, RequestForm form)
    {
        var before = new Proto.ClientRequestBatch
            { Version = batch.Version, Cluster = batch.Cluster, Group = batch.Group };
        (batch.Version, batch.Cluster, batch.Group) = (0, "", "");
        return Write(before, Proto.ClientRequestBatch.RequestsFieldNumber, requests,
            MaxSizeOf, form.WriteMessage, after: batch).Take();
    }

    public static byte[] Write(Proto.ClientReplyBatch head, IReadOnlyList<ClientReply> replies) =>
        Write(head, Proto.ClientReplyBatch.RepliesFieldNumber, replies, MaxSizeOf, default(ReplyForm).WriteMessage)
            .Take();

    public static int MaxSizeOf(ClientRequest request) => Overhead + request.Body.Size;

    public static int MaxSizeOf(ClientReply reply) => Overhead + (reply.Value?.Size ?? 0)
        + (MaxBytesPerChar * (reply.Error?.Length ?? 0)) + (reply.Failure?.Size ?? 0) + (reply.RefusalData?.Size ?? 0);

    static PooledBytes Write<T>(IMessage before, int field, IReadOnlyList<T> elements, Func<T, int> maxSizeOf,
        Writer<T> write, IMessage? after = null)
    {
        var tag = WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited);
        var maxSize = before.CalculateSize() + (after?.CalculateSize() ?? 0);
        for (var i = 0; i < elements.Count; i++) maxSize = checked(maxSize + maxSizeOf(elements[i]) + Framing);
        var scratch = ArrayPool<byte>.Shared.Rent(maxSize);
        var writer = new BackwardWriter(scratch);
        if (after is not null) writer.Message(after);
        for (var i = elements.Count - 1; i >= 0; i--)
        {
            var end = writer.Start;
            write(ref writer, elements[i]);
            writer.Frame(tag, end);
        }

        writer.Message(before);
        return new PooledBytes(scratch, writer.Start);
    }
}
