using System.Diagnostics;
using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client requests that are sent in one message. Each gets a reply.</summary>
internal interface IClientBatch : IRefusable
{
    IEnumerable<long> RequestIds { get; }

    IReadOnlyList<ClientRequest> Requests { get; }

    /// <summary>The newest wire format version that the client reads.</summary>
    int HighestFormat { get; }

    /// <summary>Whether its requests travel as one block, which needs <see cref="LeaderHint.ReadsPacked"/>.</summary>
    bool IsPacked { get; }

    /// <summary>Release 0.6 leaves out its format in a batch that has only a session's call.</summary>
    bool IsOfUnsupportedClient => HighestFormat < Formats.Oldest && Requests.Count > 0;

    IRaftWireMessage IRefusable.Refuse(NodeId from, LeaderHint leader, string why) =>
        ClientReplyBatch.Refusal(from, leader, this, ClientOutcome.NotLeader, $"{why} The request was not appended.");
}

/// <summary>Client to node: propose these commands, in this order.</summary>
internal record ProposeBatch(ClusterId Cluster, GroupId Group, IReadOnlyList<ClientRequest> Requests)
    : IClientBatch
{
    public IEnumerable<long> RequestIds =>
        Requests.Select(request => request.RequestId).Concat(Call is { } call ? [call.RequestId] : []);

    /// <summary>The commands' session; null without one, and while one is being opened.</summary>
    public BatchSession? Session { get; init; }

    public SessionCall? Call { get; init; }

    /// <summary>Whether each command may run only if its predecessor in the session can no longer run.</summary>
    public bool IsOrdered { get; init; }

    public int HighestFormat { get; init; } = Formats.Newest;

    public bool IsPacked { get; init; }
}

/// <summary>
/// Operator to leader: edits of rows, which no handler sees. They are commands of a session like any others, but the
/// batch has a manifest of its own, because it needs another role.
/// </summary>
internal sealed record EditBatch : ProposeBatch
{
    public EditBatch(ProposeBatch commands)
        : base(commands)
    {
    }
}

/// <summary>
/// The session of a batch (<see cref="OpenSessionEntry.Session"/>). The client no longer needs the cached results of
/// sequence numbers below <paramref name="LowestUnanswered"/>.
/// </summary>
internal readonly record struct BatchSession(LogIndex Id, long LowestUnanswered);

/// <summary>Opens, keeps alive or closes a session. The request id is 0 if the client wants no reply.</summary>
internal readonly record struct SessionCall(long RequestId, SessionAction Action);

internal enum SessionAction
{
    Open,

    /// <summary>A keep-alive for an idle session.</summary>
    Keep,

    Close,
}

/// <summary>Client to node: answer these queries, all with the same consistency options.</summary>
internal record QueryBatch(ClusterId Cluster, GroupId Group, IReadOnlyList<ClientRequest> Requests)
    : IClientBatch
{
    public IEnumerable<long> RequestIds => Requests.Select(request => request.RequestId);

    public QueryOptions Options { get; init; } = QueryOptions.AtLeader;

    /// <summary>Earlier queries whose callers or watchers have left. Such a batch has no requests or reply.</summary>
    public IReadOnlyList<long> Canceled { get; init; } = [];

    public int HighestFormat { get; init; } = Formats.Newest;

    public bool IsPacked { get; init; }
}

/// <summary>
/// Operator to leader: queries for raw rows or entries, which no handler sees. It has a manifest of its own, because it
/// needs another role.
/// </summary>
internal sealed record InspectionBatch : QueryBatch
{
    public InspectionBatch(QueryBatch queries)
        : base(queries) => Options = QueryOptions.Inspection;
}

/// <summary>The consistency options of a query.</summary>
internal sealed record QueryOptions(ReadConsistency Consistency)
{
    /// <summary>The upper bound of each duration in this record.</summary>
    public static readonly TimeSpan LongestTime = TimeSpan.FromDays(1);

    /// <summary>Linearizable, answered by the leader.</summary>
    public static readonly QueryOptions AtLeader = new(ReadConsistency.Linearizable);

    public static readonly QueryOptions Watched = AtLeader with { IsWatched = true };

    /// <summary>Those of an <see cref="InspectionBatch"/>.</summary>
    public static readonly QueryOptions Inspection = AtLeader with { Inspects = true };

    /// <summary>Not on the wire: only the manifest says it, and the manifest decides on the role.</summary>
    public bool Inspects { get; private init; }

    /// <summary>The node may answer though it does not lead.</summary>
    public bool AnyNode { get; init; }

    /// <summary>
    /// Not on the wire: the client is in the node's process, and asks the leader if this node cannot answer soon.
    /// </summary>
    public bool IsDirect { get; init; }

    /// <summary>The client wants a <see cref="WatchNotice"/> when the answer may have changed.</summary>
    public bool IsWatched { get; init; }

    public bool AcceptsAnyState =>
        Consistency == ReadConsistency.Local && MinIndex == LogIndex.Zero && MaxStaleness is null;

    /// <summary>For local reads: the index that the state machine must have applied.</summary>
    public LogIndex MinIndex { get; init; }

    /// <summary>For local reads: the state's greatest age; null for any. Whole microseconds, at least one.</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>
    /// For local reads: how long the node may wait to satisfy <see cref="MinIndex"/> and <see cref="MaxStaleness"/>.
    /// Whole microseconds.
    /// </summary>
    public TimeSpan MaxWait { get; init; }
}

/// <summary>One command or query. The reply repeats its id, which is unique per client actor.</summary>
internal readonly record struct ClientRequest(long RequestId, Payload Body)
{
    /// <summary>The command's sequence number in its session, from 1; 0 without a session.</summary>
    public long Sequence { get; init; }

    /// <summary>The client's span, if it records one. It is never in the log.</summary>
    public ActivityContext Trace { get; init; }

    /// <summary>
    /// How long after its arrival the node must have answered, in whole milliseconds. Zero if the caller waits
    /// forever.
    /// </summary>
    public TimeSpan AnswerWithin { get; init; }

    /// <summary>How often the client has sent this request id before.</summary>
    public int Retry { get; init; }

    /// <summary>Whose idempotency key the command has: see <see cref="KeyOwners"/>.</summary>
    public ulong KeyOwner { get; init; }
}

/// <summary>Node to client. The requests of one batch may be answered in different reply batches.</summary>
internal sealed record ClientReplyBatch(NodeId From, LeaderHint Leader, IReadOnlyList<ClientReply> Replies)
    : IRaftWireMessage
{
    /// <summary>Whether the replies travel as one block, which a client of release 0.6 cannot read.</summary>
    public bool IsPacked { get; init; }

    /// <summary>Refuses a whole batch. Only the first reply has the error text, so that all fit into a frame.</summary>
    public static ClientReplyBatch Refusal(NodeId from, LeaderHint leader, IClientBatch batch, ClientOutcome outcome,
        string why) => new(
        from, leader, [.. batch.RequestIds.Select((id, place) =>
            new ClientReply(id, outcome, LogIndex.Zero, null, place == 0 ? QuotedError.Short(why) : null))]);

    /// <summary>Rejects a batch that the client's certificate does not allow.</summary>
    public static ClientReplyBatch Denial(NodeId from, IClientBatch batch, string why)
    {
        var refusal = Refusal(from, LeaderHint.Nobody(), batch, ClientOutcome.Rejected, why);
        return refusal with { Replies = [.. refusal.Replies.Select(reply => reply with { IsDenied = true })] };
    }
}

/// <summary>The leader that a node knows, if any.</summary>
internal sealed record LeaderHint(Term Term, NodeId? Leader, string? Address)
{
    /// <summary>Whether the node, if it leads, takes a batch that <see cref="ProposeBatch.IsOrdered"/>.</summary>
    public bool KeepsOrder { get; init; }

    /// <summary>Whether the group has a format in which all members read <see cref="IClientBatch.IsPacked"/>.</summary>
    public bool ReadsPacked { get; init; }

    public static LeaderHint Nobody(Term term = default) => new(term, null, null);
}

/// <summary>
/// The reply to one command or query. The index is the command's, or the last one that the answer reflects. The error
/// says what happened, what is known and what to do; in a refused batch only the first reply has it.
/// </summary>
internal sealed record ClientReply(long RequestId, ClientOutcome Outcome, LogIndex Index, Payload? Value, string? Error)
{
    /// <summary>Not on the wire: the immutable answer of a direct query, in place of its serialized value.</summary>
    public object? Shared { get; init; }

    /// <summary>The node's <see cref="WatchNotice.Stamp"/>, if it keeps the query's read set; otherwise 0.</summary>
    public long WatchStamp { get; init; }

    /// <summary>Set if a session was opened; <see cref="Index"/> is then the session's id.</summary>
    public SessionGrant? Session { get; init; }

    /// <summary>If overloaded: how long to wait before a retry, at least 1 ms; null if unknown.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Set if the command's handler threw. It then counts instead of the outcome.</summary>
    public CommandFailure? Failure { get; init; }

    /// <summary>Whether the request was rejected because of its size.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>Whether a query's handler refused it. <see cref="Error"/> is then the handler's own message.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>The status and detail of that refusal.</summary>
    public RefusalData? RefusalData { get; init; }

    /// <summary>Whether the command was rejected because the state machine cannot store idempotency keys.</summary>
    public bool IsIdempotencyUnsupported { get; init; }

    /// <summary>Whether the overload is only that the query needs an index that is being built.</summary>
    public bool AwaitsIndex { get; init; }

    /// <summary>Whether the request was rejected because the client's certificate does not allow it.</summary>
    public bool IsDenied { get; init; }

    /// <summary>In a refusal: the copies of the request that the node has received, and will never append.</summary>
    public RequestCopies Refused { get; init; }
}

/// <summary>
/// The session expires <paramref name="Timeout"/> after its last entry, by the time that log entries carry. A sequence
/// number must be less than <paramref name="MaxResults"/> above the lowest unanswered one.
/// </summary>
internal readonly record struct SessionGrant(TimeSpan Timeout, int MaxResults);

/// <summary>What became of a client's command or query, as a node reports it.</summary>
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

    /// <summary>Definitely not appended, nor on a retry: too large, corrupt, unknown type, or no handler.</summary>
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

/// <summary>Client to any node, while it searches for the leader: which node leads?</summary>
internal sealed record WhoLeadsRequest(ClusterId Cluster, GroupId Group) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new LeaderReply(from, leader, QuotedError.Short(why));
}

/// <summary>Node to client: the leader it knows. A stopped node sets <paramref name="WhyNone"/>.</summary>
internal sealed record LeaderReply(NodeId From, LeaderHint Leader, string? WhyNone = null) : IRaftWireMessage
{
    /// <summary>Further nodes to ask: a removed node knows no leader, but perhaps members that do.</summary>
    public IReadOnlyList<RaftMember> Members { get; init; } = [];

    /// <summary>The node belongs to another cluster than the one that was asked for.</summary>
    public bool IsOtherCluster { get; init; }
}

/// <summary>Client to any node: asks for its role, log positions and health.</summary>
internal sealed record StatusRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

/// <summary>Node to client: the reply to a <see cref="StatusRequest"/>.</summary>
internal sealed record StatusReply(RaftStatus Status) : INodeReply
{
    NodeId INodeReply.From => Status.Node;
}

/// <summary>Client to any node: asks why there is no leader, or why nothing is committed.</summary>
internal sealed record ExplainRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

/// <summary>Node to client: the reply to an <see cref="ExplainRequest"/>.</summary>
internal sealed record ExplainReply(RaftExplanation Explanation) : INodeReply
{
    NodeId INodeReply.From => Explanation.Status.Node;
}

/// <summary>Client to any node: asks for its recent events and its counts of commands.</summary>
internal sealed record ActivityRequest(ClusterId Cluster, GroupId Group) : IGroupRequest;

/// <summary>Node to client: the reply to an <see cref="ActivityRequest"/>.</summary>
internal sealed record ActivityReply(RaftActivity Activity) : INodeReply
{
    NodeId INodeReply.From => Activity.Node;
}
