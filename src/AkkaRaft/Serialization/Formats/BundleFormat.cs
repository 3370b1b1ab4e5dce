using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Maps bundles of messages for one process to and from Protobuf. Each keeps its usual bytes.</summary>
internal static class BundleFormat
{
    public const string Manifest = "MB";

    /// <summary>An upper bound for the header and the fixed fields of a message between nodes.</summary>
    const int PeerOverhead = 1024;

    /// <summary>An upper bound for the fields of a client's or a node's batch, without their names and calls.</summary>
    const int BatchOverhead = 128;

    /// <summary>
    /// An upper bound of a message's size, without its actor paths. Null for infrequent kinds, which are not bundled.
    /// </summary>
    public static int? MostBytesOf(object message) => message switch
    {
        PeerMessage { Message: AppendEntries append } => PeerOverhead + (int)append.Entries.Size(),
        PeerMessage { Message: AppendEntriesReply } => PeerOverhead,
        ProposeBatch batch and not EditBatch => MostBytesOf(batch),
        QueryBatch { Canceled.Count: 0 } batch and not InspectionBatch => MostBytesOf(batch),
        ClientReplyBatch { Leader: var hint } batch => BatchOverhead + batch.From.Value.Length
            + (hint.Leader?.Value.Length ?? 0) + (hint.Address?.Length ?? 0)
            + batch.Replies.Sum(ElementsWriter.MaxSizeOf),
        _ => null,
    };

    public static Proto.MessageBundle Write(MessageBundle bundle)
    {
        var written = new Proto.MessageBundle { Version = Formats.Bundles };
        foreach (var (to, from, message) in bundle.Messages)
        {
            var kind = WireMessages.Of(message);
            written.Messages.Add(new Proto.BundledMessage
            {
                To = to,
                From = from,
                Manifest = kind.Manifest,
                Data = UnsafeByteOperations.UnsafeWrap(kind.Write(message)),
            });
        }

        return written;
    }

    /// <summary>Unpacks a bundle. Only an unreadable part becomes an <see cref="UnreadableMessage"/>.</summary>
    public static MessageBundle Read(Proto.MessageBundle bundle) =>
        new([.. bundle.Messages.Select(one => one.Manifest == Manifest
            ? throw WireChecks.Bad("it has a bundle inside a bundle")
            : new BundledMessage(one.To, one.From, WireMessages.Read(one.Manifest, one.Data.ToByteArray())))]);

    static int MostBytesOf(IClientBatch batch) => BatchOverhead + batch.Cluster.Value.Length + batch.Group.Value.Length
        + batch.Requests.Sum(ElementsWriter.MaxSizeOf);
}
