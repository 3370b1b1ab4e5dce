using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Each request ends exactly once: refused before it was appended, applied, or unknown.</summary>
internal sealed class ClientRequests
{
    readonly NodeId _me;
    readonly RaftSettings _settings;
    readonly IPayloadCodec _codec;
    readonly MachineTypes _admitted;
    readonly List<Proposal> _proposals = [];
    readonly ReadBatch _reads = new();
    readonly Dictionary<long, Waiting> _waiting = [];
    readonly Dictionary<EntryId, Waiting> _appended = [];
    readonly ClientConnections _connections;

    readonly AnswerRate _drain = new();

    long _lastRequest;
    long _gatheredBytes;

    public ClientRequests(NodeId me, RaftSettings settings, IPayloadCodec codec, MachineTypes admitted,
        ClientConnections connections)
    {
        _me = me;
        _settings = settings;
        _codec = codec;
        _admitted = admitted;
        _connections = connections;
        Replies = new ReplyBatches(me, settings, connections);
    }

    public ReplyBatches Replies { get; }

    /// <summary>For a command that this node does not know; null if no member knows it.</summary>
    public Func<Payload, string?> WhyNotYet { get; init; } = static _ => null;

    /// <summary>Takes a request whose bytes the client still has.</summary>
    public required Action<IClientBatch, ClientRequest, PayloadReference, IActorRef> OnLarge { get; init; }

    public Func<bool> IsOutboxFull { get; init; } = static () => false;

    /// <inheritdoc cref="NodeState.IsStateSuspect" />
    public Func<bool> IsStateSuspect { get; init; } = static () => false;

    public required LentAnswers Lent { get; init; }

    public required NodeMetrics Metrics { get; init; }

    public required TracedCommands Traced { get; init; }

    public bool HasCommands => _proposals.Count > 0;

    public bool HasGathered => _proposals.Count > 0 || _reads.Count > 0;

    /// <summary>Refuses what this node cannot read: in the log it would stop every node at every restart.</summary>
    public void Gather(ProposeBatch batch, IActorRef client)
    {
        _connections.Heard(client, batch.HighestFormat);
        foreach (var request in batch.Requests)
        {
            if (!IsHere(batch, request, client)) continue;
            // Large ones have a bound of their own.
            var bytes = request.Body.Bytes.Length > _settings.MaxCommandSize ? 0 : request.Body.Size;
            if (RefusalOf(request.Body, "command", _admitted.IsCommand, out var decoded) is { } error)
            {
                if (WhyNotYet(request.Body) is { } waits)
                    Refuse(client, request.RequestId, waits, ClientOutcome.NotAgreed);
                else Refuse(client, request.RequestId, error);
            }
            else if (_admitted.IsRetired(decoded.Value.GetType()))
                Refuse(client, request.RequestId, Retired(decoded.Value.GetType()));
            else if (IsOutboxFull())
                Refuse(client, request.RequestId, $"The outbox has reached {SettingKeys.OutboxMaxMessages} or "
                    + $"{SettingKeys.OutboxMaxBytes}. Nothing was done. Retry later; akkaraft outbox shows what is "
                    + "not delivered.", ClientOutcome.Overloaded, _settings.OutboxBackoffMin);
            else if (_appended.Count + _proposals.Count >= _settings.MaxPendingProposals)
                RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposals);
            else if (_gatheredBytes + bytes > _settings.MaxPendingProposalBytes)
                RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposalBytes);
            else if (MayWait(client, request.RequestId))
            {
                _proposals.Add(new Proposal(Wait(client, request, decoded, reads: batch.HighestFormat), request.Body)
                    { Stamp = StampOf(batch, request) });
                _gatheredBytes += bytes;
            }
        }

        if (batch.Call is { } call) Gather(call, batch.Session, client);
    }

    /// <summary>Rewrites commands so that all members can read them, and refuses the rest.</summary>
    public void Share(Func<Payload, DecodedPayload, (Payload? Command, string? WhyNot)> shared)
    {
        for (var i = _proposals.Count - 1; i >= 0; i--)
        {
            if (_proposals[i].Command is not { } command) continue;
            var waiting = _waiting[_proposals[i].ProposalId];
            var (forAll, whyNot) = shared(command, waiting.Decoded);
            if (forAll is not null)
            {
                if (ReferenceEquals(forAll, command)) continue;
                // This node must apply what the other members read from the new bytes.
                _waiting[waiting.Number] = waiting with { Decoded = default };
                _proposals[i] = _proposals[i] with { Command = forAll };
                continue;
            }

            _waiting.Remove(waiting.Number);
            Metrics.Refused(ClientOutcome.NotAgreed);
            Reply(waiting, ClientOutcome.NotAgreed, whyNot!);
            _proposals.RemoveAt(i);
        }
    }

    // Another copy may be in the log already: only the session table, the same on every node, knows what is applied.
    static SessionStamp? StampOf(ProposeBatch batch, ClientRequest request) =>
        batch.Session is { } session ? new SessionStamp(session.Id, request.Sequence, session.LowestUnanswered) : null;

    /// <summary>All nodes learn this leader's limits from the entry.</summary>
    void Gather(SessionCall call, BatchSession? session, IActorRef client)
    {
        if (call.RequestId == 0) client = ActorRefs.Nobody;
        if (_appended.Count + _proposals.Count >= _settings.MaxPendingProposals)
            RefuseOverload(client, call.RequestId, SettingKeys.MaxPendingProposals);
        else if (MayWait(client, call.RequestId))
            _proposals.Add(new Proposal(Wait(client, SessionReplies.RequestOf(call), default), null)
                { Session = SessionReplies.ProposalOf(call, session, _settings) });
    }

    public void Gather(QueryBatch batch, IActorRef client)
    {
        var connection = _connections.Heard(client, batch.HighestFormat);
        foreach (var request in batch.Requests)
        {
            if (!IsHere(batch, request, client)) continue;
            if (RefusalOf(request.Body, "query", _admitted.IsQuery, out var decoded) is { } error)
                Refuse(client, request.RequestId, error, isQuery: true);
            else if (decoded.Unknown is [var unknown, ..])
                Refuse(client, request.RequestId,
                    $"{Agreement.WhyNot(unknown, $"node {_me}")} This query was not answered.",
                    batch.HighestFormat < Formats.Tables ? ClientOutcome.Rejected : ClientOutcome.NotAgreed, isQuery: true);
            else if (_waiting.Count - _proposals.Count - _connections.Delayed >= _settings.MaxPendingReads
                || !_connections.MayDelay(connection))
                RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingReads, isQuery: true);
            else if (MayWait(client, request.RequestId, isQuery: true))
                _reads.Add(Wait(client, request, decoded, batch.Terms, batch.HighestFormat), batch.Terms);
        }
    }

    public (Propose? Proposals, IReadOnlyList<Input> Reads) TakeGathered()
    {
        _gatheredBytes = 0;
        Propose? proposals = null;
        if (_proposals.Count > 0)
        {
            proposals = new Propose([.. _proposals]);
            _proposals.Clear();
        }

        return (proposals, _reads.Take());
    }

    /// <summary>Keeps a read until the next leader is known.</summary>
    public void Hold(long readId)
    {
        if (_waiting.TryGetValue(readId, out var waiting)) _reads.Add(readId, waiting.Terms);
    }

    /// <summary>Marks the entries whose result a client here waits for, and hands over their commands.</summary>
    public CommittedEntry[] WithWaiting(ApplyCommitted apply)
    {
        var entries = new CommittedEntry[apply.Entries.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            var waiting = _appended.GetValueOrDefault(apply.Entries[i].Id);
            entries[i] = new CommittedEntry(apply.Entries[i], waiting is not null) { Decoded = waiting?.Decoded.Value };
        }

        return entries;
    }

    public void OnAppended(ProposalAppended appended)
    {
        if (!_waiting.Remove(appended.ProposalId, out var waiting)) return;
        _appended.Add(appended.Entry, waiting);
        if (waiting.Trace is { } trace) Traced.Appended(trace, appended.Entry.Index);
    }

    public void OnRefused(long id, RequestRefusal reason)
    {
        if (!TakeRefused(id, out var waiting)) return;
        if (reason == RequestRefusal.NotLeader) Reply(waiting, ClientOutcome.NotLeader, DoesNotLead(_me));
        else if (reason == RequestRefusal.Transferring)
            Reply(waiting, ClientOutcome.NotLeader,
                $"Node {_me} is transferring leadership. The request was not appended.");
        else
        {
            if (waiting.Trace is { } trace) Traced.Answered(trace, ClientOutcome.Overloaded);
            RefuseOverload(waiting.Client, waiting.RequestId,
                waiting.IsQuery
                    ? SettingKeys.MaxPendingReads
                    : $"{SettingKeys.MaxPendingProposals} or {SettingKeys.MaxPendingProposalBytes}", waiting.IsQuery);
        }
    }

    public void OnRefused(ReadRefused refused)
    {
        if (refused.Reason is RequestRefusal.NotLeader or RequestRefusal.Overloaded)
        {
            OnRefused(refused.ReadId, refused.Reason);
            return;
        }

        if (!TakeRefused(refused.ReadId, out var waiting)) return;
        var (outcome, why) = refused.Reason switch
        {
            RequestRefusal.NotApplied => (ClientOutcome.TooStale,
                $"has applied the log up to index {refused.Applied}, and did not reach the query's index in time"),
            RequestRefusal.TooStale => (ClientOutcome.TooStale,
                $"has applied the log up to index {refused.Applied}, and could not confirm with a leader in time that "
                + "this is as recent as the query requires"),
            _ => (ClientOutcome.NotLeader, "has heard no leader for an election timeout"),
        };
        Reply(waiting, outcome, $"Node {_me} {why}. The query was not answered. Ask again, or another node.",
            refused.Applied);
    }

    bool TakeRefused(long id, [NotNullWhen(true)] out Waiting? waiting)
    {
        if (!_waiting.Remove(id, out waiting)) return false;
        if (waiting.HasRoom) _connections.Ended(_connections.Of(waiting.Client));
        return true;
    }

    /// <summary>Null if the query waits until its client has taken other answers.</summary>
    public RunQuery? OnReady(ReadReady ready)
    {
        if (!_waiting.TryGetValue(ready.ReadId, out var waiting)) return null;
        var query = new RunQuery(ready.ReadId, waiting.Decoded.Value);
        return waiting.HasRoom || _connections.Begin(_connections.Of(waiting.Client), query) ? query : null;
    }

    public IEnumerable<RunQuery> TakeDelayed()
    {
        foreach (var query in _connections.TakeReady())
        {
            var waiting = _waiting[query.ReadId];
            if (waiting.Terms.MaxStaleness is null)
            {
                yield return query;
                continue;
            }

            // The state may have become too old meanwhile.
            _waiting[query.ReadId] = waiting with { HasRoom = true };
            _reads.Add(query.ReadId, waiting.Terms);
        }
    }

    /// <summary>Queries change nothing, so a client may repeat them. Without a reason it gets no reply.</summary>
    public void GiveUp(IReadOnlyList<RunQuery> queries, string? why)
    {
        for (var i = 0; i < queries.Count; i++)
        {
            var waiting = _waiting[queries[i].ReadId];
            _waiting.Remove(waiting.Number);
            if (why is null) continue;
            Replies.AddIfRoom(waiting.Client,
                new ClientReply(waiting.RequestId, ClientOutcome.Unknown, LogIndex.Zero, null, i == 0 ? why : null));
        }
    }

    public void OnAnswered(QueryAnswered answered)
    {
        if (!_waiting.Remove(answered.ReadId, out var waiting)) return;
        _connections.Ended(_connections.Of(waiting.Client));
        if (IsStateSuspect() && !waiting.Terms.AcceptsAnyState)
            Reply(waiting, ClientOutcome.NotLeader, $"The state of node {_me} may lack acknowledged writes. The query "
                + "was not answered. Ask another node; akkaraft explain says what is wrong.");
        else if (answered.Error is { } error) Reply(waiting, ClientOutcome.QueryFailed, error);
        else ReplyOk(waiting, answered.Index, answered.Value);
    }

    public void OnApplied(IReadOnlyList<EntryResult> results, TimeSpan now)
    {
        _drain.Count(results.Count, now);
        foreach (var result in results)
        {
            if (!_appended.Remove(result.Entry, out var waiting)) continue;
            if (SessionReplies.Refusal(result) is { } refusal)
                Reply(waiting, refusal.Outcome, refusal.Error, result.Entry.Index);
            else if (result.Failure is { } failure)
                Reply(waiting, SessionReplies.Failed(waiting.RequestId, result.AppliedAt
                    ?? result.Entry.Index, failure));
            else if (result.Error is { } error)
                Reply(waiting, ClientOutcome.ResultUnavailable, error, result.AppliedAt ?? result.Entry.Index);
            else if (result.Opened is { } opened)
                Replies.AddIfRoom(waiting.Client,
                    SessionReplies.Opened(waiting.RequestId, opened.Session, opened.Limits));
            else if (result.Value is { } value && !_connections.HasRoomFor(_connections.Of(waiting.Client),
                Math.Min(value.Size, _settings.AppendMaxBytes)))
                Reply(waiting, ClientOutcome.ResultUnavailable, NotTaken, result.Entry.Index);
            else ReplyOk(waiting, result.AppliedAt ?? result.Entry.Index, result.Value);
        }
    }

    /// <summary>
    /// Other nodes may still commit what is in the log (Raft figure 8). What was not appended never will be. Confirmed
    /// reads are still answered.
    /// </summary>
    public void OnLeadershipLost(string why)
    {
        Metrics.Activity.Ended(ClientOutcome.Unknown, _appended.Count);
        foreach (var waiting in _appended.Values.OrderBy(waiting => waiting.Number))
            Reply(waiting, ClientOutcome.Unknown, $"Node {_me} appended the command, and then lost its leadership: "
                + $"{QuotedError.WithoutOutcome(why).TrimEnd('.')}. It may or may not be committed. Read the state "
                + "before you try again.");
        _appended.Clear();
        Traced.LeadershipLost();
    }

    public void OnStopping(string why)
    {
        OnLeadershipLost(why);
        foreach (var waiting in _waiting.Values.OrderBy(waiting => waiting.Number))
            Reply(waiting, ClientOutcome.NotLeader, DoesNotLead(_me));
        _waiting.Clear();
        _proposals.Clear();
        _reads.Clear();
        _gatheredBytes = 0;
    }

    public static string DoesNotLead(NodeId me) => $"Node {me} does not lead. The request was not appended.";

    public void RefuseTooLarge(IActorRef client, long requestId, int bytes, bool isQuery)
    {
        if (!isQuery) Metrics.Refused(ClientOutcome.Rejected);
        var limit = _settings.MaxPayloadSize > _settings.MaxCommandSize ? SettingKeys.MaxPayloadSize
            : SettingKeys.MaxCommandSize;
        Replies.AddIfRoom(client, new ClientReply(requestId, ClientOutcome.Rejected, LogIndex.Zero, null,
            $"The {(isQuery ? "query" : "command")} has {bytes} bytes; {limit} allows {_settings.LargestRequest}. "
            + "Nothing was changed. Send less at a time, or raise akka.raft.max-payload-size, up to 16MiB, on all "
            + "nodes and clients.") { IsTooLarge = true });
    }

    /// <summary>False for a request that is too large, or whose bytes must be fetched first.</summary>
    bool IsHere(IClientBatch batch, ClientRequest request, IActorRef client)
    {
        if (PayloadReference.In(request.Body) is { } large) OnLarge(batch, request, large, client);
        else if (request.Body.Bytes.Length <= _settings.LargestRequest) return true;
        else RefuseTooLarge(client, request.RequestId, request.Body.Bytes.Length, batch is QueryBatch);
        return false;
    }

    string? RefusalOf(Payload body, string what, Func<Type, bool> isKnown, out DecodedPayload decoded)
    {
        decoded = default;
        try
        {
            decoded = _codec.Inspect(body);
            return isKnown(decoded.Value.GetType()) ? null
                : $"The state machine has no handler for the {what} {decoded.Value.GetType()}. Nothing was changed. "
                  + "Register one in its constructor.";
        }
        catch (PayloadUnreadableException unreadable)
        {
            return unreadable.Message;
        }
    }

    bool MayWait(IActorRef client, long requestId, bool isQuery = false)
    {
        if (_proposals.Count + _reads.Count < _settings.MaxBufferedRequests) return true;
        Refuse(client, requestId, $"Node {_me} has buffered {_settings.MaxBufferedRequests} requests, the limit of "
            + "max-buffered-requests. Nothing was done. Retry later.", ClientOutcome.Overloaded, RetryAfter,
            isQuery);
        return false;
    }

    static string Retired(Type type) =>
        $"The application has retired commands of type {type}. This one was definitely not applied. Send the command "
        + "that replaces it.";

    string NotTaken => $"The command was applied. Its result is not sent: {SettingKeys.MaxInflightAnswerBytes} = "
        + $"{_settings.MaxInflightAnswerBytes} limits the answers in flight, and this client's process has not "
        + "received earlier ones. Do not retry the command. Request less at a time.";

    long Wait(IActorRef client, ClientRequest request, DecodedPayload decoded, QueryTerms? terms = null,
        int reads = Formats.Newest)
    {
        _lastRequest++;
        _waiting.Add(_lastRequest,
            new Waiting(_lastRequest, client, request.RequestId, decoded)
            {
                Terms = terms ?? QueryTerms.AtLeader,
                IsQuery = terms is not null,
                Reads = reads,
                Trace = Traced.Arrived(request.Trace),
            });
        return _lastRequest;
    }

    void ReplyOk(Waiting waiting, LogIndex index, Payload? value)
    {
        var most = Math.Max(_settings.AppendMaxBytes, waiting.Reads < Formats.Tables ? 0 : _settings.MaxPayloadSize);
        if (value is not null && (waiting.Reads < Formats.SelfRepair || value.Size > most))
        {
            try
            {
                value = EncodedResult.Of(_codec, value, waiting.Reads, most);
            }
            catch (Exception cause) when (cause is PayloadUnreadableException or PayloadUnwritableException)
            {
                Reply(waiting, ClientOutcome.ResultUnavailable,
                    "The request was carried out, but its result cannot be written in a shorter form, or for a client "
                    + $"of an older release: {QuotedError.WithoutOutcome(cause.Message)}",
                    index);
                return;
            }
        }

        if (value is not null && value.Size > most)
            Reply(waiting, ClientOutcome.ResultUnavailable,
                $"The result has {value.Size} bytes; "
                + $"{(most > _settings.AppendMaxBytes ? SettingKeys.MaxPayloadSize : SettingKeys.AppendMaxBytes)} "
                + $"allows {most}. The request was carried out; only its result is not sent. Make the result smaller, "
                + "or raise akka.raft.max-payload-size, up to 16MiB.", index);
        else if (value is { } large && large.Size > _settings.AppendMaxBytes && (value = Lent.Lend(large)) is null)
        {
            if (!waiting.IsQuery) Reply(waiting, ClientOutcome.ResultUnavailable, NotTaken, index);
            else RefuseOverload(waiting.Client, waiting.RequestId, SettingKeys.MaxInflightAnswerBytes, isQuery: true);
        }
        else
        {
            if (waiting.Trace is { } trace) Traced.Answered(trace, ClientOutcome.Ok);
            Replies.Add(waiting.Client, new ClientReply(waiting.RequestId, ClientOutcome.Ok, index, value, null));
        }
    }

    public void Refuse(IActorRef client, long requestId, string error, ClientOutcome outcome = ClientOutcome.Rejected,
        TimeSpan? retryAfter = null, bool isQuery = false)
    {
        if (!isQuery) Metrics.Refused(outcome);
        Replies.AddIfRoom(client, new ClientReply(requestId, outcome, LogIndex.Zero, null, QuotedError.Short(error))
            { RetryAfter = retryAfter });
    }

    // When half of the waiting requests are answered, there is room again.
    TimeSpan? RetryAfter => _drain.TimeFor((_appended.Count + _waiting.Count + 1) / 2);

    public void RefuseOverload(IActorRef client, long requestId, string limit, bool isQuery = false) => Refuse(client,
        requestId, $"Node {_me} has as many requests waiting as {limit} allows. Nothing was done. Try "
        + "again later, or with fewer requests at a time.", ClientOutcome.Overloaded, RetryAfter, isQuery);

    void Reply(Waiting waiting, ClientOutcome outcome, string error, LogIndex index = default) =>
        Reply(waiting, new ClientReply(waiting.RequestId, outcome, index, null, QuotedError.Short(error)));

    void Reply(Waiting waiting, ClientReply reply)
    {
        if (waiting.Trace is { } trace) Traced.Answered(trace, reply.Outcome);
        Replies.AddIfRoom(waiting.Client, reply);
    }

    // Each copy of a request has its own decoded object: the machine may be running the first when a retry arrives.
    sealed record Waiting(long Number, IActorRef Client, long RequestId, DecodedPayload Decoded)
    {
        public bool IsQuery { get; init; }

        /// <summary>The client's newest format.</summary>
        public int Reads { get; init; } = Formats.Newest;

        public QueryTerms Terms { get; init; } = QueryTerms.AtLeader;

        /// <summary>Null unless the client records traces.</summary>
        public TracedCommand? Trace { get; init; }

        /// <summary>The query waited for its client; now only its terms are checked again.</summary>
        public bool HasRoom { get; init; }
    }
}
