using Akka.Actor;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>An admitted command, session call or query that has no reply yet.</summary>
internal sealed class PendingRequest(long id, IActorRef client, long requestId, DecodedPayload decoded) : WorkClaim
{
    /// <summary>The id under which the core knows it, in order of arrival.</summary>
    public long Id => id;

    public IActorRef Client => client;

    /// <summary>The client's id for it.</summary>
    public long RequestId => requestId;

    /// <summary>The decoded body. Never shared with a retry: the machine may be running the first copy.</summary>
    public DecodedPayload Decoded { get; set; } = decoded;

    /// <summary>A query's consistency options; null for any other request.</summary>
    public QueryOptions? Options { get; init; }

    public bool IsQuery => Options is not null;

    /// <summary>The request's trace; null unless the client records traces.</summary>
    public TracedCommand? Trace { get; init; }

    /// <summary>Whether a query has reserved memory for its answer.</summary>
    public bool HasReservation { get; set; }

    /// <summary>When the answer is due; by default never.</summary>
    public Deadline Deadline
    {
        get;
        init => (field, ExpiresAt) = (value, value.ExpiresAt);
    }

    /// <summary>Null for a session call.</summary>
    public RequestType? Type { get; init; }

    /// <summary>What requests of its type have taken recently.</summary>
    public RequestCost? Cost => Type?.Cost;

    /// <summary>Its share of the <see cref="ApplyWindow"/>.</summary>
    public TimeSpan WindowShare { get; set; }

    /// <summary>The transmissions that this request stands for.</summary>
    public RequestCopies Copies { get; set; }

    /// <summary>Whether the node has given the request up, usually with an error for its client.</summary>
    public bool HasFailed { get; set; }

    public ClientReply Refusal(ClientOutcome outcome, string why) => new(RequestId, outcome, LogIndex.Zero, null, why);

    /// <summary>Gives up the decoded command, which then belongs to the state machine.</summary>
    public object? TakeDecoded()
    {
        (var command, Decoded) = (Decoded.Value, default);
        return command;
    }
}
