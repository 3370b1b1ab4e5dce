using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Pieces of large payloads between clients and nodes.</summary>
internal static class PieceFormat
{
    public static IMessage Write(PieceRequest m) => new Proto.PieceRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        Node = WireChecks.Node(m.Node.Value).Value,
        Id = m.Id,
        Offset = NoteFormat.Offset(m.Offset),
        Length = NoteFormat.Offset(m.Length),
    };

    public static IMessage Write(Piece m) => new Proto.Piece
    {
        Version = WireChecks.FormatVersion,
        Node = WireChecks.Node(m.From.Value).Value,
        Id = m.Id,
        Offset = NoteFormat.Offset(m.Offset),
        Bytes = m.Bytes is { } bytes ? EntryFormat.Write(bytes) : null,
    };

    public static PieceRequest Read(Proto.PieceRequest m)
    {
        WireChecks.Version(m.Version);
        return new PieceRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), WireChecks.Node(m.Node),
            m.Id, NoteFormat.Offset(m.Offset), NoteFormat.Offset(m.Length));
    }

    public static Piece Read(Proto.Piece m)
    {
        WireChecks.Version(m.Version);
        return new Piece(WireChecks.Node(m.Node), m.Id, NoteFormat.Offset(m.Offset),
            m.Bytes is { } bytes ? EntryFormat.Read(bytes, "piece") : null);
    }
}
