using System.Runtime.InteropServices;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks commands and session calls from admission to reply. Each ends exactly once: refused before it was appended,
/// applied, or with an unknown outcome.
/// </summary>
internal sealed class PendingWrites(NodeContext context, ClientReplies replies, ClientConnections connections,
    DeterministicReplica deterministic) : INodeFeature, IProposer
{
    readonly Queue<(Proposal Proposal, PendingRequest Request, long Bytes)> _admitted = [];
    readonly List<Proposal> _batch = [];

    // Always empty in a transactional group, where a command waits for its evaluation instead.
    readonly ApplyWindow _window = new();

    readonly Throttle _cleanups = new(TimeSpan.FromMilliseconds(100));
    readonly Dictionary<long, PendingRequest> _unappended = replies.NewBacklog<long>();

    // By index and term: another leader may commit another entry at the same index (B51).
    readonly Dictionary<EntryId, PendingRequest> _appended = replies.NewBacklog<EntryId>();

    /// <summary>The writes that count toward <c>max-pending-proposals</c>.</summary>
    public int Count => _appended.Count + _unappended.Count;

    /// <summary>The proposals for the core, once <see cref="FillBatch"/> has chosen them.</summary>
    public ReadOnlySpan<Proposal> Batch => CollectionsMarshal.AsSpan(_batch);

    /// <summary>The writes that are admitted, and not yet proposed.</summary>
    public int Buffered => _admitted.Count + _batch.Count;

    public long BufferedBytes { get; private set; }

    /// <summary>The most writes that a flush would propose now.</summary>
    public int NextBatchCount => NextFitsWindow ? Buffered : _batch.Count;

    bool NextFitsWindow => _admitted.TryPeek(out var next) && _window.HasRoomFor(next.Request);

    public LoadShedder Shedder => field ??= new LoadShedder(late =>
    {
        if (_unappended.Remove(late.Id)) replies.RefuseLate(late, context.Monotonic);
    });

    public void Add(PendingRequest request, Proposal proposal, long bytes)
    {
        _unappended.Add(request.Id, request);
        // A client can send no command before it has its session, so the opening does not queue behind commands.
        if (proposal.Session is OpenSession) _batch.Add(proposal);
        else _admitted.Enqueue((proposal, request, bytes));
        BufferedBytes += bytes;
        if (proposal.Command is not null) Shedder.Add(request, request.Deadline.ArrivedAt);
        if (proposal.Stamp is not null) replies.Batches.Retried.Add(request);
    }

    /// <summary>Moves admitted writes into the batch.</summary>
    /// <param name="isFinal">Whether they go straight into the log, from which they cannot be withdrawn.</param>
    public void FillBatch(bool isFinal)
    {
        var now = context.Monotonic;
        while ((!isFinal || NextFitsWindow) && _admitted.TryDequeue(out var next))
        {
            BufferedBytes -= next.Bytes;
            if (isFinal ? !next.Request.TryBegin(now) : next.Request.IsWithdrawn) continue;
            if (isFinal) _window.Enter(next.Request);
            _batch.Add(next.Proposal);
        }
    }

    public void AfterMessage()
    {
        if (!Shedder.IsIdle) Shedder.Shed(context.Monotonic);
    }

    // Withdrawn commands must not count against the limits while the queue is stalled.
    public void OnTick()
    {
        if (_admitted.Count > 0 && _cleanups.TryPass(context.Monotonic))
            _admitted.RemoveAll(each => each.Request.IsWithdrawn, each => BufferedBytes -= each.Bytes);
    }

    /// <summary>Re-encodes the batch's commands so that all members can read them, and refuses the rest.</summary>
    public void Reencode(Func<Payload, DecodedPayload, (Payload? Command, string? WhyNot)> forAllMembers)
    {
        for (var i = _batch.Count - 1; i >= 0; i--)
        {
            if (_batch[i].Command is not { } command) continue;
            var request = _unappended[_batch[i].ProposalId];
            var (encoded, whyNot) = forAllMembers(command, request.Decoded);
            if (encoded is null)
            {
                Remove(request.Id);
                _batch.RemoveAt(i);
                context.Metrics.Refused(ClientOutcome.NotAgreed);
                replies.Fail(request, ClientOutcome.NotAgreed, whyNot!);
            }
            else if (!ReferenceEquals(encoded, command))
            {
                // This node must apply what the other members decode from the new bytes.
                request.Decoded = default;
                _batch[i] = _batch[i] with { Command = encoded };
            }
        }
    }

    /// <summary>Refuses the batch's commands that have an idempotency key, in a group that cannot store one.</summary>
    /// <param name="whyNotYet">What the switch to transactions waits for; null if none is in progress.</param>
    public void RefuseKeys(Func<string?> whyNotYet)
    {
        for (var i = _batch.Count - 1; i >= 0; i--)
        {
            if (_batch[i].Command?.SerializerId != KeyedPayload.Id) continue;
            var request = Remove(_batch[i].ProposalId);
            _batch.RemoveAt(i);
            var notYet = whyNotYet();
            var outcome = notYet is null ? ClientOutcome.Rejected : ClientOutcome.NotAgreed;
            context.Metrics.Refused(outcome);
            replies.Fail(request!, new ClientReply(request!.RequestId, outcome, LogIndex.Zero, null,
                notYet ?? KeyFailures.Unsupported) { IsKeyUnsupported = notYet is null });
        }
    }

    public void ClearBatch() => _batch.Clear();

    public void OnAppended(long proposalId, EntryId entry)
    {
        if (!_unappended.Remove(proposalId, out var request)) return;
        _appended.Add(entry, request);
        if (request.Trace is { } trace) context.Traced.Appended(trace, entry.Index);
    }

    public PendingRequest? RequestOf(long proposalId) => _unappended.GetValueOrDefault(proposalId);

    public void OnRefused(long proposalId, RequestRefusal reason)
    {
        if (Remove(proposalId) is { } request) replies.Refuse(request, reason);
    }

    /// <summary>Flags the entries whose result a client awaits here, and attaches their decoded commands.</summary>
    public CommittedEntry[] Annotate(IReadOnlyList<LogEntry> committed)
    {
        var entries = new CommittedEntry[committed.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            var request = _appended.GetValueOrDefault(committed[i].Id);
            entries[i] = new CommittedEntry(committed[i], request is not null)
                { Decoded = request?.Decoded.Value, Timed = request?.WindowShare > TimeSpan.Zero ? request : null };
        }

        return entries;
    }

    public void OnApplied(EntriesApplied applied)
    {
        // All of them in a transactional group, where a failure is an entry like any other.
        var results = deterministic.ReleaseResults(applied);
        var now = context.Monotonic;
        replies.Rate.Count(results.Count, now);
        foreach (var result in results)
        {
            if (!_appended.Remove(result.Entry, out var request)) continue;
            if (request.WindowShare > TimeSpan.Zero) request.Cost?.OnApplied(applied.UpTo, request.ApplyTime);
            _window.Leave(request);
            request.Cost?.OnAnswered(request.BeganAt, now);
            var index = result.AppliedAt ?? result.Entry.Index;
            if (SessionReplies.Refusal(result) is { } refusal)
                replies.Fail(request, refusal.Outcome, refusal.Error, result.Entry.Index);
            else if (result.Failure is { } failure)
            {
                if (KeyFailures.IsFull(failure)) context.Metrics.Refused(ClientOutcome.Overloaded);
                replies.Fail(request, SessionReplies.Failed(request.RequestId, index, failure));
            }
            else if (result.Error is { } error) replies.Fail(request, ClientOutcome.ResultUnavailable, error, index);
            else if (result.Opened is { } opened)
                replies.Batches.AddOrDrop(request.Client,
                    SessionReplies.Opened(request.RequestId, opened.Session, opened.Limits));
            else if (result.Value is { } value && !connections.HasRoomFor(connections.Of(request.Client),
                Math.Min(value.Size, context.Settings.AppendMaxBytes)))
                replies.WithholdResult(request, result.Entry.Index);
            else replies.Succeed(request, index, result.Value);
        }
    }

    /// <summary>Another leader may still commit an appended entry (Raft figure 8), so its outcome is unknown.</summary>
    public void OnLeadershipLost(string why)
    {
        context.Metrics.Activity.Ended(ClientOutcome.Unknown, _appended.Count);
        foreach (var request in _appended.Values.OrderBy(request => request.Id))
            replies.Fail(request, ClientOutcome.Unknown,
                $"Node {context.Id} appended the command, and then lost its leadership: "
                + $"{QuotedError.WithoutOutcome(why).TrimEnd('.')}. It may or may not be committed. Read the state "
                + "before you try again.");
        foreach (var request in _appended.Values) _window.Leave(request);
        _appended.Clear();
        context.Traced.LeadershipLost();
    }

    public void Close(string why) => replies.RefuseAll(_unappended);

    PendingRequest? Remove(long proposalId)
    {
        if (_unappended.Remove(proposalId, out var request)) _window.Leave(request);
        return request;
    }
}
