using Google.Protobuf;
using Riok.Mapperly.Abstractions;

// Mapperly may convert only collections and enums by itself. Any other conversion could skip a check.
[assembly: MapperDefaults(
    EnabledConversions = MappingConversionType.Enumerable | MappingConversionType.EnumToEnum,
    EnumMappingStrategy = EnumMappingStrategy.ByName,
    AllowNullPropertyAssignment = false)]

namespace AkkaRaft.Serialization;

/// <summary>The validating conversions that Mapperly calls in all generated mappers. It selects them by type.</summary>
/// <remarks>A hand-written conversion for the elements of a repeated field must take a nullable parameter, here and in
/// the readers. Otherwise Mapperly silently ignores it, and generates its own without the checks.</remarks>
internal static class WireValues
{
    public static string Write(ClusterId cluster) => WireChecks.Cluster(cluster.Value).Value;
    public static string Write(GroupId group) => WireChecks.Group(group.Value).Value;
    public static string Write(NodeId node) => WireChecks.Node(node.Value).Value;
    public static string Write(StorageId storage) => WireChecks.Storage(storage.Value).Value;
    public static long Write(Term term) => WireChecks.Term(term.Value).Value;
    public static long Write(LogIndex index) => WireChecks.Index(index.Value, "index").Value;
    public static Proto.EntryId Write(EntryId id) => EntryFormat.Write(id);
    public static Proto.Member Write(Member member) => EntryFormat.Write(member);
    public static Proto.Payload Write(Payload payload) => EntryFormat.Write(payload);
    public static Proto.Capabilities Write(Capabilities capabilities) => EntryFormat.Write(capabilities);
    public static Proto.PeerHeader Write(PeerHeader header) => PeerFormat.Write(header);
    public static Proto.LeaderHint Write(LeaderHint hint) => ClientFormat.Write(hint);
    public static ByteString Write(byte[] row) => UnsafeByteOperations.UnsafeWrap(row);

    public static uint Write(BuildState state) => (uint)state;

    public static BuildState ReadBuildState(uint state) =>
        state <= (uint)BuildState.Unfit ? (BuildState)state : BuildState.Standby;

    public static ClusterId ReadCluster(string? cluster) => WireChecks.Cluster(cluster);
    public static GroupId ReadGroup(string? group) => WireChecks.Group(group);
    public static NodeId ReadNode(string? node) => WireChecks.Node(node);
    public static StorageId ReadStorage(string? storage) => WireChecks.Storage(storage);
    public static Term ReadTerm(long term) => WireChecks.Term(term);
    public static LogIndex ReadIndex(long index) => WireChecks.Index(index, "index");
    public static EntryId Read(Proto.EntryId? id) => EntryFormat.Read(id, "entry id");
    public static EntryId? ReadOptional(Proto.EntryId? id) => id is null ? null : Read(id);
    public static Member Read(Proto.Member? member) => EntryFormat.Read(WireChecks.Present(member, "member"));
    public static Payload Read(Proto.Payload piece) => EntryFormat.Read(piece, "piece");
    public static Capabilities Read(Proto.Capabilities capabilities) => EntryFormat.Read(capabilities);
    public static PeerHeader Read(Proto.PeerHeader? header) => PeerFormat.Read(header);
    public static LeaderHint Read(Proto.LeaderHint? hint) => ClientFormat.Read(hint);
    public static byte[] Read(ByteString? row) => WireChecks.Present(row, "row").ToByteArray();
}
