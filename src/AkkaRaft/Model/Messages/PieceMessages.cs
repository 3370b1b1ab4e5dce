using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Requests a piece of a large payload. The receiver of a <see cref="PayloadReference"/> pulls the bytes, and so
/// decides how many are in flight and in memory.
/// </summary>
/// <param name="Cluster">The cluster.</param>
/// <param name="Group">The group.</param>
/// <param name="Node">The node that asks a client, or that a client asks.</param>
/// <param name="Id">The request id of a command or query; the reference's number for an answer.</param>
/// <param name="Offset">The first byte.</param>
/// <param name="Length">The number of bytes; 0 says that an answer is no longer needed.</param>
internal sealed record PieceRequest(ClusterId Cluster, GroupId Group, NodeId Node, long Id, int Offset, int Length)
    : IRefusable
{
    /// <summary>Fits into the smallest frame that Akka.Remote allows.</summary>
    public const int MaxLength = 24 * 1024;

    /// <summary>Pieces in flight: enough to hide a round trip, and few beside heartbeats on the connection.</summary>
    public const int Window = 32;

    /// <param name="large">The whole payload; null if it is gone.</param>
    public Piece AnswerFrom(Payload? large) => new(Node, Id, Offset,
        large is not null && Length is > 0 and <= MaxLength && Offset <= large.Bytes.Length - Length
            ? new Payload(0, "", large.Bytes.Slice(Offset, Length))
            : null);

    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) => AnswerFrom(null);
}

/// <summary>Replies to a <see cref="PieceRequest"/>, and repeats its node. No bytes: the payload is gone.</summary>
internal sealed record Piece(NodeId From, long Id, int Offset, Payload? Bytes) : INodeReply;
