using System.Diagnostics;
using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client requests that are sent in one message. Each gets a reply.</summary>
internal interface IClientBatch : IRefusable
{
    IEnumerable<long> RequestIds { get; }

    IRaftWireMessage IRefusable.Refuse(NodeId from, LeaderHint leader, string why) =>
        ClientReplyBatch.Refusal(from, leader, this, ClientOutcome.NotLeader, $"{why} The request was not appended.");
}

/// <summary>Client to node: propose these commands, in this order.</summary>
internal sealed record ProposeBatch(ClusterId Cluster, GroupId Group, IReadOnlyList<ClientRequest> Requests)
    : IClientBatch
{
    public IEnumerable<long> RequestIds =>
        Requests.Select(request => request.RequestId).Concat(Call is { } call ? [call.RequestId] : []);

    /// <summary>Null outside of a session, and while one is being opened.</summary>
    public BatchSession? Session { get; init; }

    public SessionCall? Call { get; init; }

    /// <summary>The newest format that the client reads.</summary>
    public int HighestFormat { get; init; } = Formats.First;
}

/// <summary>
/// The id is the session's name (<see cref="OpenSessionEntry.Session"/>). The client wants no results below
/// <paramref name="LowestUnanswered"/>.
/// </summary>
internal readonly record struct BatchSession(LogIndex Id, long LowestUnanswered);

/// <summary>The id is 0 if the client wants no answer.</summary>
internal readonly record struct SessionCall(long RequestId, SessionAct Act);

internal enum SessionAct
{
    Open,

    /// <summary>A keep-alive for an idle session.</summary>
    Keep,

    Close,
}

/// <summary>Client to node: answer these queries, all on the same terms.</summary>
internal sealed record QueryBatch(ClusterId Cluster, GroupId Group, IReadOnlyList<ClientRequest> Requests)
    : IClientBatch
{
    public IEnumerable<long> RequestIds => Requests.Select(request => request.RequestId);

    public QueryOptions Terms { get; init; } = QueryOptions.AtLeader;

    /// <summary>The newest format that the client reads.</summary>
    public int HighestFormat { get; init; } = Formats.First;
}

/// <summary>The consistency options of a query.</summary>
internal sealed record QueryOptions(ReadConsistency Consistency)
{
    /// <summary>The upper bound of each duration in this record.</summary>
    public static readonly TimeSpan LongestTime = TimeSpan.FromDays(1);

    /// <summary>Linearizable, answered by the leader.</summary>
    public static readonly QueryOptions AtLeader = new(ReadConsistency.Linearizable);

    /// <summary>The node may answer though it does not lead.</summary>
    public bool AnyNode { get; init; }

    public bool AcceptsAnyState =>
        Consistency == ReadConsistency.Local && MinIndex == LogIndex.Zero && MaxStaleness is null;

    /// <summary>Local: the state machine must have applied this.</summary>
    public LogIndex MinIndex { get; init; }

    /// <summary>Local: how old the state may be; null for any age. Whole microseconds, at least one.</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>Local: how long the node may wait for both. Whole microseconds.</summary>
    public TimeSpan MaxWait { get; init; }
}

/// <summary>The reply repeats the id, which is unique for the client actor.</summary>
internal readonly record struct ClientRequest(long RequestId, Payload Body)
{
    /// <summary>Its number in the session, from 1; 0 outside of one.</summary>
    public long Sequence { get; init; }

    /// <summary>The client's span, if it records one. It is never in the log.</summary>
    public ActivityContext Trace { get; init; }
}

/// <summary>Node to client. The requests of one batch may be answered in different reply batches.</summary>
internal sealed record ClientReplyBatch(NodeId From, LeaderHint Leader, IReadOnlyList<ClientReply> Replies)
    : IRaftWireMessage
{
    /// <summary>Only the first reply has the text: in all of them it would not fit into a frame.</summary>
    public static ClientReplyBatch Refusal(NodeId from, LeaderHint leader, IClientBatch batch, ClientOutcome outcome,
        string why) => new(
        from, leader, [.. batch.RequestIds.Select((id, place) =>
            new ClientReply(id, outcome, LogIndex.Zero, null, place == 0 ? QuotedError.Short(why) : null))]);
}

/// <summary>The leader that a node knows, if any.</summary>
internal sealed record LeaderHint(Term Term, NodeId? Leader, string? Address)
{
    /// <summary>The newest format that all members read, as far as the node knows.</summary>
    public int Format { get; init; } = Formats.First;

    public static LeaderHint Nobody(Term term = default) => new(term, null, null);
}

/// <summary>
/// The index is that of a command, or the last one that a query's answer reflects. The error says what happened, what
/// is known and what to do; after a refused batch only the first reply has it.
/// </summary>
internal sealed record ClientReply(long RequestId, ClientOutcome Outcome, LogIndex Index, Payload? Value, string? Error)
{
    /// <summary>Set if a session was opened, whose name is <see cref="Index"/>.</summary>
    public SessionGrant? Session { get; init; }

    /// <summary>Overloaded: when a retry may succeed, at least 1 ms; null if unknown.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>
    /// Set if the command's handler threw. The outcome is then the closest one that a client of release 0.2 knows.
    /// </summary>
    public CommandFailure? Failure { get; init; }

    /// <summary>Rejected: because of its size.</summary>
    public bool IsTooLarge { get; init; }
}

/// <summary>
/// The session ends when the log's time has moved by <paramref name="Timeout"/> since its last entry. Sequences must be
/// less than <paramref name="MaxResults"/> above the lowest unanswered one.
/// </summary>
internal readonly record struct SessionGrant(TimeSpan Timeout, int MaxResults);

internal enum ClientOutcome
{
    /// <summary>The command was committed and applied, or the query answered.</summary>
    Ok,

    /// <summary>Definitely not appended: this node does not lead.</summary>
    NotLeader,

    /// <summary>Definitely not appended: too much is waiting here.</summary>
    Overloaded,

    /// <summary>Appended; this node cannot say whether it will be committed.</summary>
    Unknown,

    /// <summary>
    /// Definitely not appended, and a retry would fail too: too large, corrupt, of unknown type, or no handler.
    /// </summary>
    Rejected,

    /// <summary>Applied or answered, but the result is too large for a frame, or not serializable.</summary>
    ResultUnavailable,

    /// <summary>The query's handler threw; nothing was changed.</summary>
    QueryFailed,

    /// <summary>
    /// The session is unknown or has expired. This attempt was not applied; the outcome of earlier ones is unknown.
    /// </summary>
    SessionExpired,

    /// <summary>The node's state is staler than the query allows. The reply's index is its applied index.</summary>
    TooStale,

    /// <summary>Definitely not appended: some members must be updated before they can apply the command.</summary>
    NotAgreed,
}

internal sealed record WhoLeadsRequest(ClusterId Cluster, GroupId Group) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new LeaderReply(from, leader, QuotedError.Short(why));
}

/// <summary><paramref name="WhyNone"/> is set by a stopped node, which will never know a leader.</summary>
internal sealed record LeaderReply(NodeId From, LeaderHint Leader, string? WhyNone = null) : IRaftWireMessage
{
    /// <summary>A removed node knows no leader, but perhaps members that do.</summary>
    public IReadOnlyList<RaftMember> Members { get; init; } = [];

    /// <summary>The node belongs to another cluster than the one that was asked for.</summary>
    public bool IsOtherCluster { get; init; }
}

internal sealed record StatusRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

internal sealed record StatusReply(RaftStatus Status) : INodeReply
{
    NodeId INodeReply.From => Status.Node;
}

/// <summary>Asks why there is no leader, or no commit.</summary>
internal sealed record ExplainRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

internal sealed record ExplainReply(RaftExplanation Explanation) : INodeReply
{
    NodeId INodeReply.From => Explanation.Status.Node;
}

/// <summary>Asks what the node has done since it started.</summary>
internal sealed record ActivityRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

internal sealed record ActivityReply(RaftActivity Activity) : INodeReply
{
    NodeId INodeReply.From => Activity.Node;
}
