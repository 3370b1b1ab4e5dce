using Google.Protobuf;

namespace AkkaRaft.Serialization.Proto;

/// <summary>A top-level message of raft.proto. <see cref="WireMessages"/> sets and checks its format version.</summary>
internal interface IVersioned
{
    uint Version { get; set; }
}

/// <summary>A message of the Raft protocol. Its header names the sender.</summary>
internal interface IRaftProto : IMessage, IVersioned
{
    PeerHeader Header { get; set; }

    long Term { get; set; }
}

partial class ActionsReply : IVersioned;
partial class ActionsRequest : IVersioned;
partial class ActivityReply : IVersioned;
partial class AppendEntries : IRaftProto;
partial class AppendEntriesReply : IRaftProto;
partial class ArchiveProgress : IVersioned;
partial class AttemptSurvived : IVersioned;
partial class BackupChunk : IVersioned;
partial class BackupChunkRequest : IVersioned;
partial class BackupReply : IVersioned;
partial class BackupRequest : IVersioned;
partial class ChangesReply : IVersioned;
partial class ChangesRequest : IVersioned;
partial class WatchNotice : IVersioned;
partial class ClockReply : IVersioned;
partial class ClockRequest : IVersioned;
partial class CoalescedHeartbeat : IVersioned;
partial class DigestReply : IVersioned;
partial class DigestRequest : IVersioned;
partial class ExplainReply : IVersioned;
partial class GroupRequest : IVersioned;
partial class GroupsReply : IVersioned;
partial class GroupsRequest : IVersioned;
partial class Handshake : IVersioned;
partial class IdentityRefused : IVersioned;
partial class InstallSnapshot : IRaftProto;
partial class InstallSnapshotReply : IRaftProto;
partial class JoinProbe : IVersioned;
partial class LeaderReply : IVersioned;
partial class MembershipReply : IVersioned;
partial class MembershipRequest : IVersioned;
partial class MessageBundle : IVersioned;
partial class OutcomeReply : IVersioned;
partial class OutcomeRequest : IVersioned;
partial class Piece : IVersioned;
partial class PieceRequest : IVersioned;
partial class PurgeReply : IVersioned;
partial class PurgeRequest : IVersioned;
partial class ReadIndexReply : IRaftProto;
partial class ReadIndexRequest : IRaftProto;
partial class RequestDenied : IVersioned;
partial class ResyncReply : IVersioned;
partial class ResyncRequest : IVersioned;
partial class StatusReply : IVersioned;
partial class TimeoutNow : IRaftProto;
partial class TransferReply : IVersioned;
partial class TransferRequest : IVersioned;
partial class Unreadable : IVersioned;
partial class VerifyReply : IVersioned;
partial class VerifyRequest : IVersioned;
partial class VoteReply : IRaftProto;
partial class VoteRequest : IRaftProto;
