using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Client to member: rid your files of what was deleted before the <see cref="Purged"/> note at this index. Each poll
/// advances the work.
/// </summary>
internal sealed record PurgeRequest(ClusterId Cluster, GroupId Group, long RequestId, LogIndex Index) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new PurgeReply(from, RequestId, PurgeOutcome.Unavailable, QuotedError.Short(why));
}

internal enum PurgeOutcome
{
    Working,
    Done,
    Failed,

    /// <summary>The node cannot begin now: it has no leader, is recovering, or has stopped.</summary>
    Unavailable,
}

/// <summary>Member to client: how far its purge is.</summary>
/// <param name="From">The member.</param>
/// <param name="RequestId">That of the poll.</param>
/// <param name="Outcome">Whether it has ended.</param>
/// <param name="Why">A sentence: what it waits for, why it has failed, or what it could not reach.</param>
internal sealed record PurgeReply(NodeId From, long RequestId, PurgeOutcome Outcome, string Why) : INodeReply;
