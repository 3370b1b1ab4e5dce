namespace AkkaRaft.Serialization;

/// <summary>Maps a node's reply to <c>akkaraft explain</c> to and from Protobuf.</summary>
/// <remarks>A reader rejects an unknown election obstacle. Later ones are therefore sent in a field of their own, and
/// the first field says <see cref="RaftElectionObstacle.NotAVoter"/>.</remarks>
internal static class ExplanationFormat
{
    public static Proto.ExplainReply Write(ExplainReply m) => m.Explanation.Obstacle switch
    {
        RaftElectionObstacle.Repairing => Write(m, RaftElectionObstacle.NotAVoter, Proto.LaterObstacle.Repairing),
        RaftElectionObstacle.ClusterExists =>
            Write(m, RaftElectionObstacle.NotAVoter, Proto.LaterObstacle.ClusterExists),
        var obstacle => Write(m, obstacle, Proto.LaterObstacle.Unspecified),
    };

    public static ExplainReply Read(Proto.ExplainReply m) => new(StatusReader.Read(m, m.LaterObstacle switch
    {
        Proto.LaterObstacle.Repairing => RaftElectionObstacle.Repairing,
        Proto.LaterObstacle.ClusterExists => RaftElectionObstacle.ClusterExists,
        _ => WireEnum<RaftElectionObstacle, Proto.ElectionObstacle>.Read(m.Obstacle, "election obstacle"),
    }));

    static Proto.ExplainReply Write(ExplainReply m, RaftElectionObstacle obstacle, Proto.LaterObstacle later) =>
        StatusWriter.Map(m.Explanation,
            WireEnum<RaftElectionObstacle, Proto.ElectionObstacle>.Write(obstacle, "election obstacle"), later);
}
