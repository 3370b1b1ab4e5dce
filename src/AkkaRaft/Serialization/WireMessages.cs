using System.Collections.Frozen;
using System.Runtime.Serialization;
using AkkaRaft.Protocol;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>One type of message between nodes and clients. Its manifest never changes.</summary>
/// <remarks>For a <see cref="PeerMessage"/>, the type is that of the wrapped Raft message.</remarks>
internal sealed record WireMessage(string Manifest, Type Type, Func<object, byte[]> Write,
    Func<byte[], IRaftWireMessage> Read);

/// <summary>The table of all message types, with the manifest, writer and reader of each.</summary>
internal static class WireMessages
{
    public static readonly IReadOnlyList<WireMessage> All =
    [
        OfRaft<VoteRequest, Proto.VoteRequest>("VQ", PeerFormat.Read),
        OfRaft<VoteReply, Proto.VoteReply>("VR", PeerFormat.Read),
        new("AE", typeof(AppendEntries), WriteAppend, PeerFormat.ReadAppendEntries),
        OfRaft<AppendEntriesReply, Proto.AppendEntriesReply>("AR", PeerFormat.Read),
        new("IS", typeof(InstallSnapshot), WriteRaft, PeerFormat.ReadInstallSnapshot),
        OfRaft<InstallSnapshotReply, Proto.InstallSnapshotReply>("IR", SnapshotFormat.Read),
        OfRaft<TimeoutNow, Proto.TimeoutNow>("TN", PeerFormat.Read),
        OfRaft<ReadIndexRequest, Proto.ReadIndexRequest>("RQ", ReadFormat.Read),
        OfRaft<ReadIndexReply, Proto.ReadIndexReply>("RY", ReadFormat.Read),
        Of<Handshake, Proto.Handshake>("GR", MessageWriter.Write, MessageReader.Read),
        Of<CoalescedHeartbeat, Proto.CoalescedHeartbeat>("PU", PeerFormat.Write, PeerFormat.Read),
        Of<IdentityRefused, Proto.IdentityRefused>("NX", MessageWriter.Write, MessageReader.Read),
        Of<JoinProbe, Proto.JoinProbe>("JP", JoinFormat.Write, JoinFormat.Read),

        OfBatch<ProposeBatch>("PB", ClientFormat.Write, ClientFormat.ReadProposals),
        OfBatch<EditBatch>("ZE", ClientFormat.Write, bytes => new EditBatch(ClientFormat.ReadProposals(bytes))),
        OfBatch<QueryBatch>("QB", ClientFormat.Write, ClientFormat.ReadQueries),
        OfBatch<InspectionBatch>("ZQ", ClientFormat.Write,
            bytes => new InspectionBatch(ClientFormat.ReadQueries(bytes))),
        OfBatch<ClientReplyBatch>("CR", ClientFormat.Write, ClientFormat.ReadReplies),
        OfRequest("LQ", (cluster, group) => new WhoLeadsRequest(cluster, group)),
        Of<LeaderReply, Proto.LeaderReply>("LR", MessageWriter.Write, MessageReader.Read),
        OfRequest("SQ", (cluster, group) => new StatusRequest(cluster, group)),
        Of<StatusReply, Proto.StatusReply>("SR", StatusWriter.Write, StatusReader.Read),
        OfRequest("XQ", (cluster, group) => new ExplainRequest(cluster, group)),
        Of<ExplainReply, Proto.ExplainReply>("XR", ExplanationFormat.Write, ExplanationFormat.Read),
        OfRequest("HQ", (cluster, group) => new ActivityRequest(cluster, group)),
        Of<ActivityReply, Proto.ActivityReply>("HR", StatusWriter.Write, StatusReader.Read),
        Of<TransferRequest, Proto.TransferRequest>("TQ", MessageWriter.Write, MessageReader.Read),
        Of<TransferReply, Proto.TransferReply>("TR", MessageWriter.Write, MessageReader.Read),
        Of<MembershipRequest, Proto.MembershipRequest>("MQ", MessageWriter.Write, MessageReader.Read),
        Of<MembershipReply, Proto.MembershipReply>("MR", MessageWriter.Write, MessageReader.Read),
        Of<BackupRequest, Proto.BackupRequest>("KQ", MessageWriter.Write, MessageReader.Read),
        Of<BackupReply, Proto.BackupReply>("KR", BackupMessageFormat.Write, BackupMessageFormat.Read),
        Of<BackupChunkRequest, Proto.BackupChunkRequest>("KP", BackupMessageFormat.Write, BackupMessageFormat.Read),
        Of<BackupChunk, Proto.BackupChunk>("KC", BackupMessageFormat.Write, BackupMessageFormat.Read),
        Of<ArchiveProgress, Proto.ArchiveProgress>("AP", MessageWriter.Write, MessageReader.Read),
        Of<PieceRequest, Proto.PieceRequest>("FQ", MessageWriter.Write, MessageReader.Read),
        Of<Piece, Proto.Piece>("FR", MessageWriter.Write, MessageReader.Read),
        Of<VerifyRequest, Proto.VerifyRequest>("CQ", MessageWriter.Write, MessageReader.Read),
        Of<VerifyReply, Proto.VerifyReply>("CY", MessageWriter.Write, MessageReader.Read),
        Of<ActionsRequest, Proto.ActionsRequest>("OQ", MessageWriter.Write, MessageReader.Read),
        Of<ActionsReply, Proto.ActionsReply>("OR", MessageWriter.Write, MessageReader.Read),
        Of<ChangesRequest, Proto.ChangesRequest>("EQ", MessageWriter.Write, MessageReader.Read),
        Of<ChangesReply, Proto.ChangesReply>("ER", MessageWriter.Write, MessageReader.Read),
        OfRequest("LC", (cluster, group) => new WatchCheck(cluster, group)),
        Of<WatchNotice, Proto.WatchNotice>("LN", MessageWriter.Write, MessageReader.Read),
        Of<AttemptSurvived, Proto.AttemptSurvived>("AS", MessageWriter.Write, MessageReader.Read),
        OfRequest("EW", (cluster, group) => new ReadersWaiting(cluster, group)),
        Of<ClockRequest, Proto.ClockRequest>("UQ", MessageWriter.Write, MessageReader.Read),
        Of<ClockReply, Proto.ClockReply>("UR", MessageWriter.Write, MessageReader.Read),
        Of<DigestRequest, Proto.DigestRequest>("DQ", MessageWriter.Write, MessageReader.Read),
        Of<DigestReply, Proto.DigestReply>("DR", MessageWriter.Write, MessageReader.Read),
        Of<OutcomeRequest, Proto.OutcomeRequest>("WQ", MessageWriter.Write, MessageReader.Read),
        Of<OutcomeReply, Proto.OutcomeReply>("WR", MessageWriter.Write, MessageReader.Read),
        Of<ResyncRequest, Proto.ResyncRequest>("YQ", MessageWriter.Write, MessageReader.Read),
        Of<ResyncReply, Proto.ResyncReply>("YR", MessageWriter.Write, MessageReader.Read),
        Of<PurgeRequest, Proto.PurgeRequest>("GQ", MessageWriter.Write, MessageReader.Read),
        Of<PurgeReply, Proto.PurgeReply>("GY", MessageWriter.Write, MessageReader.Read),
        Of<GroupsRequest, Proto.GroupsRequest>("NQ", _ => new(), _ => new()),
        Of<GroupsReply, Proto.GroupsReply>("NR", MessageWriter.Write, MessageReader.Read),
        Of<RequestDenied, Proto.RequestDenied>("ND", MessageWriter.Write, MessageReader.Read),
        Of<MessageBundle, Proto.MessageBundle>(BundleFormat.Manifest, BundleFormat.Write, BundleFormat.Read),
        Of<UnreadableMessage, Proto.Unreadable>("XX", UnreadableFormat.Write, UnreadableFormat.Read),
    ];

    static readonly FrozenDictionary<Type, WireMessage> ByType = All.ToFrozenDictionary(message => message.Type);
    static readonly FrozenDictionary<string, WireMessage> ByManifest =
        All.ToFrozenDictionary(message => message.Manifest);

    public static WireMessage Of(object message) =>
        ByType.GetValueOrDefault(message is PeerMessage { Message: var inside } ? inside.GetType() : message.GetType())
        ?? throw new SerializationException($"raft.proto has no message for a {message.GetType().FullName}. This is a "
        + "bug in AkkaRaft.");

    /// <summary>Parses a message. Never throws, because Akka.Remote would close the connection.</summary>
    public static IRaftWireMessage Read(string manifest, byte[] bytes)
    {
        try
        {
            return Named(manifest).Read(bytes);
        }
        catch (Exception e)
        {
            return UnreadableFormat.Of(manifest, e switch
            {
                // This is how the generated mappers reject an unknown enum value.
                ArgumentOutOfRangeException { ActualValue: Enum value } =>
                    $"there is no {value.GetType().Name} {value:D}",
                SerializationException or FormatException or ArgumentException or InvalidProtocolBufferException =>
                    e.Message,
                _ => $"{e.GetType().Name}: {e.Message}",
            });
        }
    }

    static WireMessage Named(string manifest) =>
        ByManifest.GetValueOrDefault(manifest)
        ?? throw WireChecks.Bad("this version of AkkaRaft knows no message of that manifest");

    static WireMessage Of<T, TProto>(string manifest, Func<T, TProto> write, Func<TProto, T> read)
        where T : IRaftWireMessage
        where TProto : IMessage<TProto>, Proto.IVersioned, new()
    {
        return new(manifest, typeof(T), Write, bytes => read(Parse<TProto>(bytes)));

        byte[] Write(object message)
        {
            var written = write((T)message);
            if (written.Version == 0) written.Version = WireChecks.FormatVersion;
            return written.ToByteArray();
        }
    }

    // For a request that has no fields besides its cluster and group.
    static WireMessage OfRequest<T>(string manifest, Func<ClusterId, GroupId, T> create) where T : IGroupRequest =>
        Of<T, Proto.GroupRequest>(manifest, m => MessageWriter.WriteRequest(m),
            m => create(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group)));

    static WireMessage OfRaft<T, TProto>(string manifest, Func<TProto, NodeId, T> read)
        where T : RaftMessage
        where TProto : IMessage<TProto>, Proto.IRaftProto, new() => new(manifest, typeof(T), WriteRaft, bytes =>
    {
        var m = Parse<TProto>(bytes);
        var header = PeerFormat.Read(m.Header);
        return new PeerMessage(header, read(m, header.From));
    });

    static WireMessage OfBatch<T>(string manifest, Func<T, byte[]> write, Func<byte[], IRaftWireMessage> read) =>
        new(manifest, typeof(T), message => write((T)message), read);

    public static TProto Parse<TProto>(ReadOnlySpan<byte> bytes)
        where TProto : IMessage<TProto>, Proto.IVersioned, new()
    {
        var parsed = Parser<TProto>.Read(bytes);
        WireChecks.Version(parsed.Version);
        return parsed;
    }

    static byte[] WriteRaft(object message) => PeerFormat.Write((PeerMessage)message).ToByteArray();

    static byte[] WriteAppend(object message)
    {
        var append = (AppendEntries)((PeerMessage)message).Message;
        return ElementsWriter.Write(PeerFormat.Write((PeerMessage)message), Proto.AppendEntries.EntriesFieldNumber,
            append.Previous, append.Entries);
    }
}
