using System.Collections;
using Akka.Actor;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>An admitted command, session call or query that has no reply yet.</summary>
internal sealed class PendingRequest(long id, IActorRef client, long requestId, DecodedPayload decoded)
{
    /// <summary>The id under which the core knows it, in order of arrival.</summary>
    public long Id => id;

    public IActorRef Client => client;

    /// <summary>The client's id for it.</summary>
    public long RequestId => requestId;

    /// <summary>The decoded body. Never shared with a retry: the machine may be running the first copy.</summary>
    public DecodedPayload Decoded { get; set; } = decoded;

    /// <summary>The highest format that the client can read.</summary>
    public int HighestFormat { get; init; } = Formats.Newest;

    /// <summary>A query's consistency options; null for any other request.</summary>
    public QueryOptions? Options { get; init; }

    public bool IsQuery => Options is not null;

    /// <summary>The request's trace; null unless the client records traces.</summary>
    public TracedCommand? Trace { get; init; }

    /// <summary>Whether a delayed query has reserved memory for its answer, and only rechecks its staleness.</summary>
    public bool HasReservation { get; set; }
}

/// <summary>Builds the results and refusals for commands and queries, and adds them to <see cref="Batches"/>.</summary>
internal sealed class ClientReplies(NodeContext context, ClientConnections connections, UInt128 seed)
{
    readonly RaftSettings _settings = context.Settings;
    readonly List<ICollection> _backlog = [];

    public ReplyBatches Batches { get; } = new(context.Id, context.Settings, connections);

    public LentAnswers Lent { get; } =
        new(context.Settings.MaxInflightAnswerBytes, (long)(seed >> 66), () => context.Now.Monotonic);

    public AnswerRate Rate { get; } = new();

    /// <summary>The estimated time until half of the pending requests are answered.</summary>
    public TimeSpan? RetryAfter => Rate.TimeFor((_backlog.Sum(pending => pending.Count) + 1) / 2);

    /// <summary>Creates a table of pending requests, whose size counts toward <see cref="RetryAfter"/>.</summary>
    public Dictionary<TKey, PendingRequest> NewBacklog<TKey>() where TKey : notnull
    {
        Dictionary<TKey, PendingRequest> pending = [];
        _backlog.Add(pending);
        return pending;
    }

    public void Succeed(PendingRequest request, LogIndex index, Payload? value)
    {
        // An operator must get past a row or entry of any size.
        if (request.Options?.Inspects != true
            && ResultLimit.WhyNotSent(ref value, request.HighestFormat, _settings, context.Options.Codec) is { } why)
            Fail(request, ClientOutcome.ResultUnavailable, why, index);
        else if (value is { } large && large.Size > _settings.AppendMaxBytes
            && (value = Lent.Lend(large, request.Client)) is null)
        {
            if (!request.IsQuery) WithholdResult(request, index);
            else RefuseOverload(request.Client, request.RequestId, SettingKeys.MaxInflightAnswerBytes, isQuery: true);
        }
        else
        {
            if (request.Trace is { } trace) context.Traced.Answered(trace, ClientOutcome.Ok);
            Batches.Add(request.Client, new ClientReply(request.RequestId, ClientOutcome.Ok, index, value, null));
        }
    }

    /// <summary>The command was applied, but its client is too far behind in receiving answers.</summary>
    public void WithholdResult(PendingRequest request, LogIndex index) => Fail(request, ClientOutcome.ResultUnavailable,
        $"The command was applied. Its result is not sent: {SettingKeys.MaxInflightAnswerBytes} = "
        + $"{_settings.MaxInflightAnswerBytes} limits the answers in flight, and this client's process has not "
        + "received earlier ones. Do not retry the command. Request less at a time.", index);

    public void Fail(PendingRequest request, ClientOutcome outcome, string error, LogIndex index = default) =>
        Fail(request, new ClientReply(request.RequestId, outcome, index, null, QuotedError.Short(error)));

    public void Fail(PendingRequest request, ClientReply reply)
    {
        if (request.Trace is { } trace) context.Traced.Answered(trace, reply.Outcome);
        Batches.AddOrDrop(request.Client, reply);
    }

    /// <summary>For a request that was admitted, but never reached the log or the state machine.</summary>
    public void Refuse(PendingRequest request, RequestRefusal reason)
    {
        if (reason == RequestRefusal.NotLeader)
            Fail(request, ClientOutcome.NotLeader, $"Node {context.Id} does not lead. The request was not appended.");
        else if (reason == RequestRefusal.Transferring)
            Fail(request, ClientOutcome.NotLeader,
                $"Node {context.Id} is transferring leadership. The request was not appended.");
        else
        {
            if (request.Trace is { } trace) context.Traced.Answered(trace, ClientOutcome.Overloaded);
            RefuseOverload(request.Client, request.RequestId,
                request.IsQuery
                    ? SettingKeys.MaxPendingReads
                    : $"{SettingKeys.MaxPendingProposals} or {SettingKeys.MaxPendingProposalBytes}", request.IsQuery);
        }
    }

    /// <summary>The node stops: refuses all requests of a table, in order of arrival.</summary>
    public void RefuseAll(Dictionary<long, PendingRequest> pending)
    {
        foreach (var request in pending.Values.OrderBy(each => each.Id)) Refuse(request, RequestRefusal.NotLeader);
        pending.Clear();
    }

    public void Refuse(IActorRef client, long requestId, string error, ClientOutcome outcome = ClientOutcome.Rejected,
        TimeSpan? retryAfter = null, bool isQuery = false)
    {
        if (!isQuery) context.Metrics.Refused(outcome);
        Batches.AddOrDrop(client, new ClientReply(requestId, outcome, LogIndex.Zero, null, QuotedError.Short(error))
            { RetryAfter = retryAfter });
    }

    public void RefuseOverload(IActorRef client, long requestId, string limit, bool isQuery = false) => Refuse(client,
        requestId, $"Node {context.Id} has as many requests waiting as {limit} allows. Nothing was done. Try "
        + "again later, or with fewer requests at a time.", ClientOutcome.Overloaded, RetryAfter, isQuery);

    public void RefuseTooLarge(IActorRef client, long requestId, int bytes, bool isQuery)
    {
        if (!isQuery) context.Metrics.Refused(ClientOutcome.Rejected);
        var limit = _settings.MaxPayloadSize > _settings.MaxCommandSize ? SettingKeys.MaxPayloadSize
            : SettingKeys.MaxCommandSize;
        Batches.AddOrDrop(client, new ClientReply(requestId, ClientOutcome.Rejected, LogIndex.Zero, null,
            $"The {(isQuery ? "query" : "command")} has {bytes} bytes; {limit} allows {_settings.LargestRequest}. "
            + "Nothing was changed. Send less at a time, or raise akka.raft.max-payload-size, up to 16MiB, on all "
            + "nodes and clients.") { IsTooLarge = true });
    }
}
