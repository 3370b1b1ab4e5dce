using Akka.Actor;
using Akka.Event;
using AkkaRaft.Collections;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>Builds the results and refusals for commands and queries, and adds them to <see cref="Batches"/>.</summary>
internal sealed class ClientReplies(NodeContext context, ClientConnections connections, UInt128 seed)
{
    readonly RaftSettings _settings = context.Settings;
    readonly int _maxMessageBytes = context.Settings.AppendMaxBytes;
    readonly List<SequenceMap<PendingRequest>> _backlog = [];
    readonly Throttle _warnings = new(TimeSpan.FromMinutes(1));
    readonly string _tooLate = $"Node {context.Id} is overloaded or stalled: the request would not get its turn within "
        + "the caller's timeout. Nothing was done. Retry later, or send fewer requests.";

    public ReplyBatches Batches { get; } = new(context.Id, context.Settings, connections);

    public LentAnswers Lent { get; } =
        new(context.Settings.MaxInflightAnswerBytes, (long)(seed >> 66), () => context.Now.Monotonic);

    public AnswerRate Rate { get; } = new();

    /// <summary>The estimated time until half of the pending requests are answered.</summary>
    public TimeSpan? RetryAfter => Rate.TimeFor((_backlog.Sum(pending => pending.Count) + 1) / 2);

    /// <summary>Creates a table of pending requests, whose size counts toward <see cref="RetryAfter"/>.</summary>
    public SequenceMap<PendingRequest> NewBacklog()
    {
        var pending = new SequenceMap<PendingRequest>();
        _backlog.Add(pending);
        return pending;
    }

    public void Succeed(PendingRequest request, LogIndex index, Payload? value, long watchStamp = 0)
    {
        // An operator must get past a row or entry of any size.
        if (request.Options?.Inspects != true
            && ResultLimit.WhyNotSent(ref value, _settings, context.Options.Codec) is { } why)
            Fail(request, ClientOutcome.ResultUnavailable, why, index);
        // No frame limits a message to a client in this process.
        else if (value is { } large && large.Size > _maxMessageBytes && !connections.Of(request.Client).IsLocal
            && (value = Lent.Lend(large, request.Client)) is null)
        {
            if (!request.IsQuery) WithholdResult(request, index);
            else RefuseOverload(request.Client, request.RequestId, SettingKeys.MaxInflightAnswerBytes, isQuery: true);
        }
        else
        {
            if (request.Trace is { } trace) context.Traced.Answered(trace, ClientOutcome.Ok);
            Batches.Add(request.Client,
                new ClientReply(request.RequestId, ClientOutcome.Ok, index, value, null) { WatchStamp = watchStamp });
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
        request.HasFailed = true;
        if (request.Trace is { } trace) context.Traced.Answered(trace, reply.Outcome, reply.Failure);
        Batches.AddOrDrop(request.Client, reply);
    }

    /// <summary>For a request that another node, or this one later, may serve.</summary>
    public void Redirect(PendingRequest request, Redirection reason, string why, LogIndex applied = default) =>
        Fail(request, reason.ToOutcome(), why, applied);

    /// <summary>For a request that was admitted, but never reached the log or the state machine.</summary>
    public void Refuse(PendingRequest request, RequestRefusal reason)
    {
        var why = reason == RequestRefusal.NotLeader ? "does not lead" : "is transferring leadership";
        if (reason is RequestRefusal.NotLeader or RequestRefusal.Transferring)
            Fail(request, request.Refusal(Redirection.NotLeading.ToOutcome(),
                $"Node {context.Id} {why}. The request was not appended.") with { Refused = request.Copies });
        else if (reason == RequestRefusal.OutboxFull) Fail(request, OutboxFull(request.RequestId, request.Copies));
        else if (reason == RequestRefusal.HeapFull)
            Fail(request, Overloaded(request.RequestId, request.Copies, isQuery: false,
                $"The memory of node {context.Id} is nearly full, and the command would make the state larger. "
                + "Nothing was done. Delete rows or timers, raise the memory limit, or keep the tables on disk "
                + "(docs/tables-on-disk.md).", TimeSpan.FromSeconds(1)));
        else
            Fail(request, Overloaded(request.RequestId, request.Copies, request.IsQuery, AtLimit(request.IsQuery
                ? SettingKeys.MaxPendingReads
                : $"{SettingKeys.MaxPendingProposals} or {SettingKeys.MaxPendingProposalBytes}"), RetryAfter));
    }

    public ClientReply OutboxFull(long requestId, RequestCopies copies) => Overloaded(requestId, copies, isQuery: false,
        $"The outbox has reached {SettingKeys.OutboxMaxMessages} or {SettingKeys.OutboxMaxBytes}. Nothing was done. "
        + "Retry later; akkaraft outbox shows what is not delivered.", _settings.OutboxBackoffMin);

    /// <summary>For a query that needs an unfinished index.</summary>
    public void Postpone(PendingRequest query, string why) =>
        Fail(query, new ClientReply(query.RequestId, ClientOutcome.Overloaded, LogIndex.Zero, null, why)
            { AwaitsIndex = true, RetryAfter = UnfinishedIndex.RetryAfter });

    /// <summary>For a request that a <see cref="LoadShedder"/> has withdrawn.</summary>
    public void RefuseLate(PendingRequest request, TimeSpan now)
    {
        var waited = now - request.Deadline.ArrivedAt;
        if (_warnings.TryPass(now))
            context.Log.Warning("node {0}: is overloaded or stalled: it has refused a {1} that waited {2} for its "
                + "turn. Callers get OverloadedException while their timeouts are shorter than the wait. A migration "
                + "makes requests wait too; akkaraft status shows whether one is running.",
                context.Id, request.IsQuery ? "query" : "command", Phrase.Time(waited));
        Fail(request,
            Overloaded(request.RequestId, request.Copies, request.IsQuery, _tooLate, AnswerRate.Bounded(waited / 2)));
    }

    /// <summary>For a new request that would wait too long.</summary>
    public void RefuseLate(IActorRef client, ClientRequest request, TimeSpan wait, bool isQuery) =>
        Batches.AddOrDrop(client, Overloaded(request.RequestId, RequestCopies.Of(request.Retry), isQuery, _tooLate,
            AnswerRate.Bounded(wait / 2)));

    /// <summary>The node stops: refuses all requests of a table, in order of arrival.</summary>
    public void RefuseAll(SequenceMap<PendingRequest> pending)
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

    public void RefuseOverload(IActorRef client, long requestId, string limit, bool isQuery = false,
        RequestCopies copies = default) =>
        Batches.AddOrDrop(client, Overloaded(requestId, copies, isQuery, AtLimit(limit), RetryAfter));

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

    string AtLimit(string limit) => $"Node {context.Id} has as many requests waiting as {limit} allows. Nothing was "
        + "done. Try again later, or with fewer requests at a time.";

    ClientReply Overloaded(long requestId, RequestCopies copies, bool isQuery, string why, TimeSpan? retryAfter)
    {
        if (!isQuery) context.Metrics.Refused(ClientOutcome.Overloaded);
        return new ClientReply(requestId, ClientOutcome.Overloaded, LogIndex.Zero, null, why)
            { RetryAfter = retryAfter, Refused = copies };
    }
}
