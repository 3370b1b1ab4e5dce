using System.Collections.Frozen;
using System.Runtime.Serialization;
using AkkaRaft.Protocol;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>A kind of message between nodes and clients. Its manifest never changes.</summary>
/// <remarks>For a <see cref="PeerMessage"/> the type is that of the message inside.</remarks>
internal sealed record WireMessage(string Manifest, Type Type, Func<object, byte[]> Write,
    Func<byte[], IRaftWireMessage> Read);

/// <summary>All kinds of messages: a new message is a new row.</summary>
internal static class WireMessages
{
    public static readonly IReadOnlyList<WireMessage> All =
    [
        OfCore<VoteRequest>("VQ", bytes => PeerFormat.Read(Parser<Proto.VoteRequest>.Read(bytes))),
        OfCore<VoteReply>("VR", bytes => PeerFormat.Read(Parser<Proto.VoteReply>.Read(bytes))),
        new("AE", typeof(AppendEntries), WriteAppend, PeerFormat.ReadAppendEntries),
        OfCore<AppendEntriesReply>("AR", bytes => PeerFormat.Read(Parser<Proto.AppendEntriesReply>.Read(bytes))),
        OfCore<InstallSnapshot>("IS", PeerFormat.ReadInstallSnapshot),
        OfCore<InstallSnapshotReply>("IR", bytes => PeerFormat.Read(Parser<Proto.InstallSnapshotReply>.Read(bytes))),
        OfCore<TimeoutNow>("TN", bytes => PeerFormat.Read(Parser<Proto.TimeoutNow>.Read(bytes))),
        OfCore<ReadIndexRequest>("RQ", bytes => PeerFormat.Read(Parser<Proto.ReadIndexRequest>.Read(bytes))),
        OfCore<ReadIndexReply>("RY", bytes => PeerFormat.Read(Parser<Proto.ReadIndexReply>.Read(bytes))),
        Of<Handshake>("GR", PeerFormat.Write, bytes => PeerFormat.Read(Parser<Proto.Greeting>.Read(bytes))),
        Of<CoalescedHeartbeat>("PU", PeerFormat.Write, bytes => PeerFormat.Read(Parser<Proto.Pulse>.Read(bytes))),
        Of<IdentityRefused>("NX", PeerFormat.Write, bytes =>
            PeerFormat.Read(Parser<Proto.IdentityRefused>.Read(bytes))),
        Of<JoinProbe>("JP", JoinFormat.Write, bytes => JoinFormat.Read(Parser<Proto.JoinProbe>.Read(bytes))),

        OfParts<ProposeBatch>("PB", m => ElementsWriter.Write(ClientFormat.Write(m), m.Requests),
            ClientFormat.ReadProposals),
        OfParts<QueryBatch>("QB", m => ElementsWriter.Write(ClientFormat.Write(m), m.Requests),
            ClientFormat.ReadQueries),
        OfParts<ClientReplyBatch>("CR", m => ElementsWriter.Write(ClientFormat.Write(m), m.Replies),
            ClientFormat.ReadReplies),
        Of<WhoLeadsRequest>("LQ", ClientFormat.Write,
            bytes => ClientFormat.ReadLeaderRequest(Parser<Proto.NodeQuestion>.Read(bytes))),
        Of<LeaderReply>("LR", ClientFormat.Write, bytes => ClientFormat.Read(Parser<Proto.LeaderReply>.Read(bytes))),
        Of<StatusRequest>("SQ", ClientFormat.Write,
            bytes => ClientFormat.ReadStatusRequest(Parser<Proto.NodeQuestion>.Read(bytes))),
        Of<StatusReply>("SR", StatusFormat.Write, bytes => StatusFormat.Read(Parser<Proto.StatusReply>.Read(bytes))),
        Of<ExplainRequest>("XQ", ExplanationFormat.Write,
            bytes => ExplanationFormat.ReadRequest(Parser<Proto.NodeQuestion>.Read(bytes))),
        Of<ExplainReply>("XR", ExplanationFormat.Write,
            bytes => ExplanationFormat.Read(Parser<Proto.ExplainReply>.Read(bytes))),
        Of<ActivityRequest>("HQ", ActivityFormat.Write,
            bytes => ActivityFormat.ReadRequest(Parser<Proto.NodeQuestion>.Read(bytes))),
        Of<ActivityReply>("HR", ActivityFormat.Write,
            bytes => ActivityFormat.Read(Parser<Proto.ActivityReply>.Read(bytes))),
        Of<TransferRequest>("TQ", TransferFormat.Write,
            bytes => TransferFormat.Read(Parser<Proto.TransferRequest>.Read(bytes))),
        Of<TransferReply>("TR", TransferFormat.Write,
            bytes => TransferFormat.Read(Parser<Proto.TransferReply>.Read(bytes))),
        Of<MembershipRequest>("MQ", MembershipFormat.Write,
            bytes => MembershipFormat.Read(Parser<Proto.MembershipRequest>.Read(bytes))),
        Of<MembershipReply>("MR", MembershipFormat.Write,
            bytes => MembershipFormat.Read(Parser<Proto.MembershipReply>.Read(bytes))),
        Of<BackupRequest>("KQ", BackupMessageFormat.Write,
            bytes => BackupMessageFormat.Read(Parser<Proto.BackupRequest>.Read(bytes))),
        Of<BackupReply>("KR", BackupMessageFormat.Write,
            bytes => BackupMessageFormat.Read(Parser<Proto.BackupReply>.Read(bytes))),
        Of<BackupChunkRequest>("KP", BackupMessageFormat.Write,
            bytes => BackupMessageFormat.Read(Parser<Proto.BackupChunkRequest>.Read(bytes))),
        Of<BackupChunk>("KC", BackupMessageFormat.Write,
            bytes => BackupMessageFormat.Read(Parser<Proto.BackupChunk>.Read(bytes))),
        Of<PieceRequest>("FQ", PieceFormat.Write,
            bytes => PieceFormat.Read(Parser<Proto.PieceRequest>.Read(bytes))),
        Of<Piece>("FR", PieceFormat.Write,
            bytes => PieceFormat.Read(Parser<Proto.Piece>.Read(bytes))),
        Of<VerifyRequest>("CQ", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.VerifyRequest>.Read(bytes))),
        Of<VerifyReply>("CY", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.VerifyReply>.Read(bytes))),
        Of<ActionsRequest>("OQ", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ActionsRequest>.Read(bytes))),
        Of<ActionsReply>("OR", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ActionsReply>.Read(bytes))),
        Of<ChangesRequest>("EQ", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ChangesRequest>.Read(bytes))),
        Of<ChangesReply>("ER", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ChangesReply>.Read(bytes))),
        Of<AttemptSurvived>("AS", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.AttemptSurvived>.Read(bytes))),
        Of<ReadersWaiting>("EW", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ReadersWaiting>.Read(bytes))),
        Of<ClockRequest>("UQ", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ClockRequest>.Read(bytes))),
        Of<ClockReply>("UR", ActionFormat.Write,
            bytes => ActionFormat.Read(Parser<Proto.ClockReply>.Read(bytes))),
        Of<DigestRequest>("DQ", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.DigestRequest>.Read(bytes))),
        Of<DigestReply>("DR", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.DigestReply>.Read(bytes))),
        Of<OutcomeRequest>("WQ", OutcomeFormat.Write,
            bytes => OutcomeFormat.Read(Parser<Proto.OutcomeRequest>.Read(bytes))),
        Of<OutcomeReply>("WR", OutcomeFormat.Write,
            bytes => OutcomeFormat.Read(Parser<Proto.OutcomeReply>.Read(bytes))),
        Of<ResyncRequest>("YQ", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.ResyncRequest>.Read(bytes))),
        Of<ResyncReply>("YR", StateCheckFormat.Write,
            bytes => StateCheckFormat.Read(Parser<Proto.ResyncReply>.Read(bytes))),
        Of<MessageBundle>(BundleFormat.Manifest, BundleFormat.Write,
            bytes => BundleFormat.Read(Parser<Proto.MessageBundle>.Read(bytes))),
        Of<UnreadableMessage>("XX", UnreadableFormat.Write,
            bytes => UnreadableFormat.Read(Parser<Proto.Unreadable>.Read(bytes))),
    ];

    static readonly FrozenDictionary<Type, WireMessage> ByType = All.ToFrozenDictionary(message => message.Type);
    static readonly FrozenDictionary<string, WireMessage> ByManifest =
        All.ToFrozenDictionary(message => message.Manifest);

    public static WireMessage Of(object message) =>
        ByType.GetValueOrDefault(message is PeerMessage { Message: var inside } ? inside.GetType() : message.GetType())
        ?? throw new SerializationException($"raft.proto has no message for a {message.GetType().FullName}. This is a "
        + "bug in AkkaRaft.");

    /// <summary>Never throws: any exception would cost the connection.</summary>
    public static IRaftWireMessage Read(string manifest, byte[] bytes)
    {
        try
        {
            return Named(manifest).Read(bytes);
        }
        catch (Exception e)
        {
            var isExpected = e is SerializationException or FormatException or ArgumentException
                or InvalidProtocolBufferException;
            return UnreadableFormat.Of(manifest, isExpected ? e.Message : $"{e.GetType().Name}: {e.Message}");
        }
    }

    static WireMessage Named(string manifest) =>
        ByManifest.GetValueOrDefault(manifest)
        ?? throw WireChecks.Bad("this version of AkkaRaft knows no message of that manifest");

    static WireMessage Of<T>(string manifest, Func<T, IMessage> write, Func<byte[], IRaftWireMessage> read) =>
        new(manifest, typeof(T), message => write((T)message).ToByteArray(), read);

    static WireMessage OfCore<T>(string manifest, Func<byte[], PeerMessage> read) where T : RaftMessage =>
        new(manifest, typeof(T), message => PeerFormat.Write((PeerMessage)message).ToByteArray(), read);

    static WireMessage OfParts<T>(string manifest, Func<T, byte[]> write, Func<byte[], IRaftWireMessage> read) =>
        new(manifest, typeof(T), message => write((T)message), read);

    static byte[] WriteAppend(object message)
    {
        var append = (AppendEntries)((PeerMessage)message).Message;
        return ElementsWriter.Write(PeerFormat.Write((PeerMessage)message), Proto.AppendEntries.EntriesFieldNumber,
            append.Previous, append.Entries);
    }
}
