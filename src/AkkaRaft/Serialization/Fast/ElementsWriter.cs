using System.Buffers;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes messages with many entries, requests or replies in a pooled buffer, and copies them once.</summary>
internal static class ElementsWriter
{
    const int Framing = 6;

    // The most that a request or reply takes besides its payload and text.
    const int Overhead = 96;
    const int MostBytesOfCharacter = 3;

    delegate void Writer<in T>(ref BackwardWriter writer, T element);

    /// <summary>The entries are the message's last field.</summary>
    public static byte[] Write(IMessage head, int field, EntryId previous, IReadOnlyList<LogEntry> entries) =>
        entries.Count == 0 ? head.ToByteArray() : WritePooled(head, field, previous, entries).Take();

    /// <summary>Without the copy.</summary>
    public static PooledBytes WritePooled(IMessage head, int field, EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        EntryFormat.CheckOrder(previous, entries);
        return Write(head, field, entries, static entry => entry.Size, EntryFormat.Write);
    }

    /// <summary>The requests stand between the batch's other fields.</summary>
    public static byte[] Write(Proto.ClientRequestBatch batch, IReadOnlyList<ClientRequest> requests)
    {
        var before = new Proto.ClientRequestBatch
            { Version = batch.Version, Cluster = batch.Cluster, Group = batch.Group };
        (batch.Version, batch.Cluster, batch.Group) = (0, "", "");
        return Write(before, Proto.ClientRequestBatch.RequestsFieldNumber, requests,
            MostBytesOf, ClientFormat.Write, behind: batch).Take();
    }

    public static byte[] Write(Proto.ClientReplyBatch head, IReadOnlyList<ClientReply> replies) =>
        Write(head, Proto.ClientReplyBatch.RepliesFieldNumber, replies, MostBytesOf, ClientFormat.Write).Take();

    public static int MostBytesOf(ClientRequest request) => Overhead + request.Body.Size;

    public static int MostBytesOf(ClientReply reply) => Overhead + (reply.Value?.Size ?? 0)
        + (MostBytesOfCharacter * (reply.Error?.Length ?? 0)) + (reply.Failure?.Size ?? 0);

    static PooledBytes Write<T>(IMessage before, int field, IReadOnlyList<T> elements, Func<T, int> mostBytesOf,
        Writer<T> write, IMessage? behind = null)
    {
        var tag = WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited);
        var most = before.CalculateSize() + (behind?.CalculateSize() ?? 0);
        for (var i = 0; i < elements.Count; i++) most = checked(most + mostBytesOf(elements[i]) + Framing);
        var scratch = ArrayPool<byte>.Shared.Rent(most);
        var writer = new BackwardWriter(scratch);
        if (behind is not null) writer.Message(behind);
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
