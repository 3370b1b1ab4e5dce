using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Admission control: decodes each client request and checks it against the limits. It refuses the request, or adds it
/// to <see cref="PendingWrites"/> or <see cref="PendingReads"/>.
/// </summary>
internal sealed class Admission(NodeContext context, ActiveNode node, MachineTypes types, Agreement agreement,
    BuildHandover builds, ClientConnections connections, ClientReplies replies, PendingWrites writes,
    PendingReads reads, LargeRequests large)
{
    const string UnknownRequest = "The node cannot read the request. Use the tool of its release.";

    readonly RaftSettings _settings = context.Settings;
    readonly RequestTypes _commands = new(type => new RequestType(types.IsCommand(type), types.IsRetired(type)));
    readonly RequestTypes _queries = new(type => new RequestType(types.IsQuery(type), isRetired: false));
    readonly TypedRequests _typed = new(types, context.Options.Codec, context.Settings.LargestRequest);
    long _lastWrite;
    long _lastRead;
    TimeSpan _now;

    public void OnPiece(Piece piece, IActorRef client)
    {
        // If this node has lost its leadership during the download, the next flush refuses the request.
        if (large.OnPiece(piece, client) is { } complete) Admit(complete, client);
    }

    public void Admit(IClientBatch batch, IActorRef client)
    {
        _now = context.Monotonic;
        if (batch is ProposeBatch commands) AdmitCommands(commands, client);
        else AdmitQueries((QueryBatch)batch, client);
    }

    // A command that this node cannot read must not reach the log, where it would stop every node at every restart.
    void AdmitCommands(ProposeBatch batch, IActorRef client)
    {
        connections.OnRequest(client, batch.HighestFormat);
        foreach (var request in batch.Requests)
        {
            if (replies.Batches.Retried.TryJoin(client, request) || !HasBody(batch, request, client)) continue;
            if (batch is EditBatch) AdmitEdit(batch, request, client);
            else AdmitCommand(batch, request, client);
        }

        if (batch.Call is { } call) AdmitSessionCall(call, batch.Session, client);
    }

    void AdmitCommand(ProposeBatch batch, in ClientRequest request, IActorRef client)
    {
        var command = IdempotentPayload.In(request.Body)?.Command ?? request.Body;
        if (Decode(command, isQuery: false, out var decoded) is { } error)
        {
            if (Defers(client, request, error, decoded, isQuery: false)) return;
            if (agreement.WhyNotYet(request.Body, node.State.Configuration) is { } notYet)
                replies.Refuse(client, request.RequestId, notYet, ClientOutcome.NotAgreed);
            else replies.Refuse(client, request.RequestId, error);
        }
        else if (decoded.Unknown is not null && Defers(client, request, null, decoded, isQuery: false)) return;
        else if (_commands.Of(decoded.Value).IsRetired)
            replies.Refuse(client, request.RequestId, "The application has retired commands of type "
                + $"{decoded.Value.GetType()}. This one was definitely not applied. Send the command that replaces "
                + "it.");
        // Only an evaluation can find out whether a command sends a message, and then still roll it back.
        else if (!agreement.IsTransactional && context.Machine.Actions.Outbox.IsFullUnder(_settings))
            replies.Batches.AddOrDrop(client, replies.OutboxFull(request.RequestId, copies: default));
        else AdmitIfRoom(batch, request, client, decoded);
    }

    void AdmitEdit(ProposeBatch batch, ClientRequest request, IActorRef client)
    {
        var edit = RowEditFormat.TryRead(request.Body);
        if (edit is null)
            replies.Refuse(client, request.RequestId, UnknownRequest);
        else if (edit is not Serialization.Proto.OperatorCommand { Command: { } typed })
            AdmitIfRoom(batch, request, client, new(edit));
        else if (_typed.Encode(typed, isQuery: false, out var command) is { } error)
            replies.Refuse(client, request.RequestId, error);
        else
            AdmitCommand(batch, request with { Body = command }, client);
    }

    void AdmitIfRoom(ProposeBatch batch, ClientRequest request, IActorRef client, DecodedPayload decoded)
    {
        var (type, copy) = (_commands.Of(decoded.Value), RequestCopies.Of(request.Retry));
        if (writes.Count >= _settings.MaxPendingProposals)
            replies.RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposals, copies: copy);
        else if (!writes.HasRoomFor(request.Body))
            replies.RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposalBytes, copies: copy);
        else if (writes.Shedder.ExcessiveWait(DeadlineOf(request), type.Cost) is { } wait)
            replies.RefuseLate(client, request, wait, isQuery: false);
        else if (FitsBuffer(client, request.RequestId))
            writes.Add(Pending(++_lastWrite, request, client, decoded, type, terms: null),
                new Proposal(_lastWrite, request.Body)
                    { Stamp = StampOf(batch, request), IsOrdered = batch.IsOrdered, KeyOwner = request.KeyOwner });
    }

    // A copy may be in the log already. Only the replicated session table can tell, when the entry is applied.
    static SessionStamp? StampOf(ProposeBatch batch, ClientRequest request) =>
        batch.Session is { } session ? new SessionStamp(session.Id, request.Sequence, session.LowestUnanswered) : null;

    void AdmitSessionCall(SessionCall call, BatchSession? session, IActorRef client)
    {
        if (call.RequestId == 0) client = ActorRefs.Nobody;
        if (writes.Count >= _settings.MaxPendingProposals)
            replies.RefuseOverload(client, call.RequestId, SettingKeys.MaxPendingProposals);
        else if (FitsBuffer(client, call.RequestId))
            writes.Add(new PendingRequest(++_lastWrite, client, call.RequestId, default),
                new Proposal(_lastWrite, null) { Session = SessionReplies.ProposalOf(call, session, _settings) });
    }

    void AdmitQueries(QueryBatch batch, IActorRef client)
    {
        var connection = connections.OnRequest(client, batch.HighestFormat);
        foreach (var request in batch.Requests)
        {
            if (replies.Batches.Retried.TryJoin(client, request) || !HasBody(batch, request, client)) continue;
            if (!batch.Options.Inspects || InspectionFormat.TryRead(request.Body)?.Query is not { } typed)
                AdmitQuery(request, batch.Options, client, connection);
            else if (_typed.Encode(typed, isQuery: true, out var query) is { } error)
                replies.Refuse(client, request.RequestId, error, isQuery: true);
            else
                AdmitQuery(request with { Body = query }, QueryOptions.AtLeader, client, connection);
        }
    }

    void AdmitQuery(in ClientRequest request, QueryOptions options, IActorRef client, ClientConnection connection)
    {
        var error = options.Inspects ? DecodeInspection(request.Body, out var decoded)
            : Decode(request.Body, isQuery: true, out decoded);
        if ((error is not null || decoded.Unknown is not null)
            && options is { AnyNode: false, Inspects: false }
            && Defers(client, request, error, decoded, isQuery: true)) return;
        if (error is not null)
            replies.Refuse(client, request.RequestId, error, isQuery: true);
        else if (decoded.Unknown is [var unknown, ..])
            replies.Refuse(client, request.RequestId,
                $"{Agreement.WhyNot(unknown, $"node {context.Id}")} This query was not answered.",
                ClientOutcome.NotAgreed, isQuery: true);
        else if (reads.Count - connections.Delayed >= _settings.MaxPendingReads
            || !connections.MayDelay(connection))
            replies.RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingReads, isQuery: true);
        else if (_queries.Of(decoded.Value) is var type
            && reads.ShedderOf(type, connections.MustDelay(connection, decoded.Value.GetType()))
                .ExcessiveWait(DeadlineOf(request), type.Cost) is { } wait)
            replies.RefuseLate(client, request, wait, isQuery: true);
        else if (FitsBuffer(client, request.RequestId, isQuery: true))
            reads.Add(Pending(++_lastRead, request, client, decoded, type, options));
    }

    // In a transactional group, the client retries at a leader whose build can read the request.
    bool Defers(IActorRef client, ClientRequest request, string? error, DecodedPayload decoded, bool isQuery)
    {
        var body = IdempotentPayload.In(request.Body)?.Command ?? request.Body;
        var gap = BuildGap.OfRequest(body, error, decoded.Unknown, isQuery);
        var retry = new ClientReply(request.RequestId, Redirection.OtherBuild.ToOutcome(), LogIndex.Zero, null,
            QuotedError.Short(gap.Why));
        return builds.TryDefer(gap, () => replies.Batches.AddOrDrop(client, retry));
    }

    PendingRequest Pending(long id, in ClientRequest request, IActorRef client, DecodedPayload decoded,
        RequestType type, QueryOptions? terms) => new(id, client, request.RequestId, decoded)
        {
            Options = terms,
            Trace = context.Traced.Arrived(request.Trace),
            Deadline = DeadlineOf(request),
            Type = type,
            Copies = RequestCopies.Of(request.Retry),
        };

    Deadline DeadlineOf(ClientRequest request) => new(_now, request.AnswerWithin);

    /// <summary>Refuses a request that is too large, and starts the download of one that has a reference.</summary>
    bool HasBody(IClientBatch batch, ClientRequest request, IActorRef client)
    {
        if (PayloadReference.In(request.Body) is { } reference) large.Begin(batch, request, reference, client);
        else if (request.Body.Bytes.Length <= Math.Max(_settings.LargestRequest, LargeRequests.OperatorLimitOf(batch)))
            return true;
        else replies.RefuseTooLarge(client, request.RequestId, request.Body.Bytes.Length, batch is QueryBatch);
        return false;
    }

    /// <returns>The error if the body is unreadable or has no handler; otherwise null.</returns>
    string? Decode(Payload body, bool isQuery, out DecodedPayload decoded)
    {
        decoded = default;
        try
        {
            using var limit = PayloadLimit.ForMessage(_settings.LargestRequest);
            decoded = context.Options.Codec.Inspect(body);
            return (isQuery ? _queries : _commands).Of(decoded.Value).HasHandler ? null
                : $"The state machine has no handler for the {(isQuery ? "query" : "command")} "
                  + $"{decoded.Value.GetType()}. Nothing was changed. Register one in its constructor.";
        }
        catch (PayloadUnreadableException unreadable)
        {
            return unreadable.Message;
        }
    }

    static string? DecodeInspection(Payload body, out DecodedPayload decoded)
    {
        decoded = InspectionFormat.TryRead(body) is { } inspection ? new DecodedPayload(inspection) : default;
        return decoded.Value is null ? UnknownRequest : null;
    }

    /// <summary>Refuses the request if the next batch is full.</summary>
    bool FitsBuffer(IActorRef client, long requestId, bool isQuery = false)
    {
        if (writes.NextBatchCount + reads.BatchCount < _settings.MaxBufferedRequests) return true;
        replies.Refuse(client, requestId, $"Node {context.Id} has buffered {_settings.MaxBufferedRequests} requests, "
            + "the limit of max-buffered-requests. Nothing was done. Retry later.", ClientOutcome.Overloaded,
            replies.RetryAfter, isQuery);
        return false;
    }
}
