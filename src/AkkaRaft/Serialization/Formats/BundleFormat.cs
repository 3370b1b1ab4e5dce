using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Bundles. Each message in one has the bytes and the manifest that it would have alone.</summary>
internal static class BundleFormat
{
    public const string Manifest = "MB";

    /// <summary>Both paths, and a message's header and fixed fields, with the longest names.</summary>
    const int Overhead = 1024;

    /// <summary>An upper bound. Null for the rare kinds of messages, which are not bundled.</summary>
    public static int? MostBytesOf(object message) => Overhead + message switch
    {
        PeerMessage { Message: AppendEntries append } => append.Entries.Sum(entry => entry.Size),
        PeerMessage { Message: AppendEntriesReply } => 0,
        ProposeBatch batch => batch.Requests.Sum(ElementsWriter.MostBytesOf),
        QueryBatch batch => batch.Requests.Sum(ElementsWriter.MostBytesOf),
        ClientReplyBatch batch => batch.Replies.Sum(ElementsWriter.MostBytesOf),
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

    /// <summary>
    /// An unreadable message costs no other one: its receiver gets an <see cref="UnreadableMessage"/>.
    /// </summary>
    public static MessageBundle Read(Proto.MessageBundle bundle) =>
        new([.. bundle.Messages.Select(one => one.Manifest == Manifest
            ? throw WireChecks.Bad("it has a bundle inside a bundle")
            : new BundledMessage(one.To, one.From, WireMessages.Read(one.Manifest, one.Data.ToByteArray())))]);
}
