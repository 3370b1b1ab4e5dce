using Google.Protobuf;
using Riok.Mapperly.Abstractions;

namespace AkkaRaft.Serialization;

/// <summary>Maps infrequent messages to Protobuf. Mapperly generates the partial methods.</summary>
/// <remarks>Members are matched by name, and one without a field is a compile error. A null member leaves its field
/// unset. <see cref="MessageReader"/> is the inverse.</remarks>
[Mapper(RequiredMappingStrategy = RequiredMappingStrategy.Source,
    RequiredEnumMappingStrategy = RequiredMappingStrategy.Source)]
[UseStaticMapper(typeof(WireValues))]
[UseStaticMapper(typeof(ActionFormat))]
[UseStaticMapper(typeof(StateCheckFormat))]
internal static partial class MessageWriter
{
    public static partial Proto.Handshake Write(Handshake m);
    public static partial Proto.IdentityRefused Write(IdentityRefused m);
    public static partial Proto.LeaderReply Write(LeaderReply m);
    public static partial Proto.TransferRequest Write(TransferRequest m);
    public static partial Proto.TransferReply Write(TransferReply m);
    public static partial Proto.MembershipRequest Write(MembershipRequest m);
    public static partial Proto.MembershipReply Write(MembershipReply m);
    public static partial Proto.BackupRequest Write(BackupRequest m);
    public static partial Proto.VerifyRequest Write(VerifyRequest m);
    public static partial Proto.VerifyReply Write(VerifyReply m);
    public static partial Proto.DigestRequest Write(DigestRequest m);
    public static partial Proto.DigestReply Write(DigestReply m);
    public static partial Proto.ResyncRequest Write(ResyncRequest m);
    public static partial Proto.ResyncReply Write(ResyncReply m);
    public static partial Proto.PurgeRequest Write(PurgeRequest m);
    public static partial Proto.PurgeReply Write(PurgeReply m);
    public static partial Proto.GroupsReply Write(GroupsReply m);
    public static partial Proto.RequestDenied Write(RequestDenied m);
    public static partial Proto.OutcomeRequest Write(OutcomeRequest m);
    public static partial Proto.ActionsRequest Write(ActionsRequest m);
    public static partial Proto.ActionsReply Write(ActionsReply m);
    public static partial Proto.ChangesRequest Write(ChangesRequest m);
    public static partial Proto.ChangesReply Write(ChangesReply m);
    public static partial Proto.WatchNotice Write(WatchNotice m);
    public static partial Proto.AttemptSurvived Write(AttemptSurvived m);
    public static partial Proto.ArchiveProgress Write(ArchiveProgress m);
    public static partial Proto.ClockRequest Write(ClockRequest m);
    public static partial Proto.ClockReply Write(ClockReply m);
    public static partial Proto.GroupRequest WriteRequest(IGroupRequest m);
    public static partial Proto.ActionStatus Write(RaftActionStatus status);

    [MapProperty(nameof(m.Offset), nameof(m.Offset), Use = nameof(@NoteFormat.Offset))]
    [MapProperty(nameof(m.Length), nameof(m.Length), Use = nameof(@NoteFormat.Offset))]
    public static partial Proto.PieceRequest Write(PieceRequest m);

    [MapProperty(nameof(m.Offset), nameof(m.Offset), Use = nameof(@NoteFormat.Offset))]
    public static partial Proto.Piece Write(Piece m);

    public static Proto.OutcomeReply Write(OutcomeReply m) => new()
    {
        From = WireValues.Write(m.From),
        Term = m.Term.Value,
        Commands = { m.Outcomes.Select(one => one.Command.Value) },
        Outcomes = { m.Outcomes.Select(one => Write(one.Outcome)) },
    };

    private static partial Proto.ReplicaOutcome Write(ReplicaOutcome outcome);

    [MapperIgnoreSource(nameof(check.AreAllEqual))]
    private static partial Proto.StateCheck Write(RaftStateCheck check);

    static Proto.Member Write(RaftMember member) => EntryFormat.Write(new Member(member.Id, member.Address));
    static long Write(TimeSpan clock) => clock.Ticks;
    static ByteString Write(ReadOnlyMemory<byte> key) => ByteString.CopyFrom(key.Span);
    static ByteString Write(IReadOnlyList<byte> key) => ByteString.CopyFrom([.. key]);
}
