using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Maps bundles of messages for one process to and from Protobuf. Each keeps its usual bytes.</summary>
internal static class BundleFormat
{
    public const string Manifest = "MB";

    /// <summary>An upper bound for both actor paths, the header and the fixed fields of one message.</summary>
    const int Overhead = 1024;

    /// <summary>An upper bound of a message's size. Null for infrequent kinds, which are not bundled.</summary>
    public static int? MostBytesOf(object message) => Overhead + message switch
    {
        PeerMessage { Message: AppendEntries append } => (int)append.Entries.Size(),
        PeerMessage { Message: AppendEntriesReply } => 0,
        ProposeBatch batch and not EditBatch => batch.Requests.Sum(ElementsWriter.MaxSizeOf),
        QueryBatch { Canceled.Count: 0 } batch and not InspectionBatch => batch.Requests.Sum(ElementsWriter.MaxSizeOf),
        ClientReplyBatch batch => batch.Replies.Sum(ElementsWriter.MaxSizeOf),
        _ => (int?)null,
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
}
