using Google.Protobuf;
using Riok.Mapperly.Abstractions;

namespace AkkaRaft.Serialization;

/// <summary>Maps infrequent messages from Protobuf, and validates them. Mapperly generates the partial methods.
/// </summary>
/// <remarks>Properties are matched by name; an unmapped target property is a compile error. Mapperly cannot tell
/// whether an <c>optional</c> field is present. So optional fields, and fields that need their own validation, are read
/// by hand and passed to a <c>Map</c> method. Its arguments override the fields of the same name.</remarks>
[Mapper(RequiredMappingStrategy = RequiredMappingStrategy.Target,
    RequiredEnumMappingStrategy = RequiredMappingStrategy.Target)]
[UseStaticMapper(typeof(WireValues))]
[UseStaticMapper(typeof(ActionFormat))]
[UseStaticMapper(typeof(StateCheckFormat))]
internal static partial class MessageReader
{
    public static partial IdentityRefused Read(Proto.IdentityRefused m);
    public static partial TransferReply Read(Proto.TransferReply m);
    public static partial MembershipRequest Read(Proto.MembershipRequest m);
    public static partial MembershipReply Read(Proto.MembershipReply m);
    public static partial VerifyRequest Read(Proto.VerifyRequest m);
    public static partial VerifyReply Read(Proto.VerifyReply m);
    public static partial DigestRequest Read(Proto.DigestRequest m);
    public static partial ResyncRequest Read(Proto.ResyncRequest m);
    public static partial ResyncReply Read(Proto.ResyncReply m);
    public static partial PurgeRequest Read(Proto.PurgeRequest m);
    public static partial PurgeReply Read(Proto.PurgeReply m);
    public static partial GroupsReply Read(Proto.GroupsReply m);
    public static partial RequestDenied Read(Proto.RequestDenied m);
    public static partial OutcomeRequest Read(Proto.OutcomeRequest m);
    public static partial ActionsRequest Read(Proto.ActionsRequest m);
    public static partial ActionsReply Read(Proto.ActionsReply m);
    public static partial ChangesRequest Read(Proto.ChangesRequest m);
    public static partial ChangesReply Read(Proto.ChangesReply m);
    public static partial WatchNotice Read(Proto.WatchNotice m);
    public static partial AttemptSurvived Read(Proto.AttemptSurvived m);
    public static partial ArchiveProgress Read(Proto.ArchiveProgress m);
    public static partial RaftActionStatus Read(Proto.ActionStatus status);

    [MapProperty(nameof(m.Offset), nameof(m.Offset), Use = nameof(@NoteFormat.Offset))]
    [MapProperty(nameof(m.Length), nameof(m.Length), Use = nameof(@NoteFormat.Offset))]
    public static partial PieceRequest Read(Proto.PieceRequest m);

    [MapProperty(nameof(m.Offset), nameof(m.Offset), Use = nameof(@NoteFormat.Offset))]
    public static partial Piece Read(Proto.Piece m);

    public static Handshake Read(Proto.Handshake m) => Map(m,
        release: m.Release.Length == 0 ? null : m.Release,
        whyStopped: m.WhyStopped.Length == 0 ? null : QuotedError.Short(m.WhyStopped));

    public static LeaderReply Read(Proto.LeaderReply m) => Map(m, whyNone: m.HasWhyNone ? m.WhyNone : null);

    public static TransferRequest Read(Proto.TransferRequest m) => Map(m, to: m.HasTo ? WireChecks.Node(m.To) : null);

    public static partial BackupRequest Read(Proto.BackupRequest m);

    public static DigestReply Read(Proto.DigestReply m) => Map(m,
        whyNone: m.HasWhyNone ? m.WhyNone : null,
        rows: WireChecks.Index(m.Rows, "number of rows").Value,
        table: m.HasTable ? m.Table : null);

    public static ClockRequest Read(Proto.ClockRequest m) =>
        new(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.HasAskedAt ? m.AskedAt : null);

    public static ClockReply Read(Proto.ClockReply m) =>
        m.UtcTicks >= 0 && m.UtcTicks <= DateTimeOffset.MaxValue.UtcTicks
            ? new ClockReply(WireChecks.Node(m.From), m.UtcTicks, m.HasAskedAt ? m.AskedAt : null)
            : throw WireChecks.Bad($"its time {m.UtcTicks} is out of range");

    public static OutcomeReply Read(Proto.OutcomeReply m) => m.Commands.Count == m.Outcomes.Count
        ? new OutcomeReply(WireChecks.Node(m.From), WireChecks.Term(m.Term),
            [.. m.Commands.Select(WireValues.ReadIndex).Zip(m.Outcomes.Select(Read))])
        : throw WireChecks.Bad("it does not have one outcome for each command");

    private static partial Handshake Map(Proto.Handshake m, string? release, string? whyStopped);
    private static partial LeaderReply Map(Proto.LeaderReply m, string? whyNone);
    private static partial TransferRequest Map(Proto.TransferRequest m, NodeId? to);
    private static partial DigestReply Map(Proto.DigestReply m, string? whyNone, long rows, string? table);
    private static partial RaftMember Map(Member member);
    private static partial ReplicaOutcome Read(Proto.ReplicaOutcome outcome);

    static RaftRestoreWait? ReadWait(Proto.RestoreWait? m) =>
        m is null ? null : new RaftRestoreWait(m.Subject, m.Reason, ReadClock(m.Left));

    static RaftMember ReadMember(Proto.Member? m) => Map(WireValues.Read(m));
    static TimeSpan ReadClock(long ticks) => new(ticks);
    static ReadOnlyMemory<byte> ReadMemory(ByteString key) => key.IsEmpty ? default : key.Memory;
    static IReadOnlyList<byte> ReadList(ByteString key) => [.. key.Span];
}
