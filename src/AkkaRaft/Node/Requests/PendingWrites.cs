using AkkaRaft.Collections;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks commands and session calls from admission to reply. Each ends exactly once: refused before it was appended,
/// applied, or with an unknown outcome.
/// </summary>
/// <remarks>It outlives a leadership: a write may arrive before that begins, and commit after its end.</remarks>
internal sealed class PendingWrites(NodeContext context, Agreement agreement, ClientReplies replies,
    ClientConnections connections, WaitingProposals waiting, DeterministicReplica deterministic) : IProposer
{
    readonly Throttle _cleanups = new(TimeSpan.FromMilliseconds(100));
    readonly SequenceMap<PendingRequest> _unappended = replies.NewBacklog();

    // By index. They all have the term of the current leadership.
    readonly SequenceMap<PendingRequest> _appended = replies.NewBacklog();
    Term _term;

    // Only while this node leads a deterministic group.
    ApplyWindow? _window;

    /// <summary>The writes that count toward <c>max-pending-proposals</c>.</summary>
    public int Count => _appended.Count + _unappended.Count;

    /// <summary>The most writes that a flush would propose now.</summary>
    public int NextBatchCount => NextFitsWindow ? waiting.Buffered : waiting.Openings.BufferedCount;

    bool NextFitsWindow => waiting.Commands.NextBuffered is { } next && _window?.HasRoomFor(next.Request!) != false;

    public LoadShedder Shedder => field ??= new LoadShedder(late =>
    {
        if (_unappended.Remove(late.Id)) replies.RefuseLate(late, context.Monotonic);
    });

    public bool HasRoomFor(Payload command) => waiting.HasRoomFor(BytesOf(command));

    public void Add(PendingRequest request, Proposal proposal)
    {
        _unappended.Set(request.Id, request);
        waiting.Buffer(proposal, this, request, BytesOf(proposal.Command));
        if (proposal.Command is not null) Shedder.Add(request, request.Deadline.ArrivedAt);
        if (proposal.Stamp is not null) replies.Batches.Retried.Add(request);
    }

    /// <summary>From now on, a command that ends here makes room in this window.</summary>
    public ApplyWindow OpenWindow()
    {
        _window = new ApplyWindow();
        return _window;
    }

    public void CloseWindow() => _window = null;

    /// <summary>The flush of a node that does not lead.</summary>
    public void RefuseBuffered()
    {
        while (waiting.NextBufferedLane() is { } lane)
            OnRefused(lane.TakeBuffered().Proposal.ProposalId, RequestRefusal.NotLeader);
    }

    /// <summary>Ends a command that the flush cannot propose.</summary>
    public void Refuse(PendingRequest request, ClientReply reply)
    {
        Remove(request.Id);
        context.Metrics.Refused(reply.Outcome);
        replies.Fail(request, reply);
    }

    public void RefuseLate()
    {
        if (!Shedder.IsIdle) Shedder.Shed(context.Monotonic);
    }

    // Withdrawn commands must not count against the limits while the queue is stalled.
    public void OnTick()
    {
        if (waiting.Commands.BufferedCount > 0 && _cleanups.TryPass(context.Monotonic))
            waiting.RemoveWithdrawn(buffered: true);
    }

    public void OnAppended(long proposalId, EntryId entry)
    {
        if (!_unappended.Remove(proposalId, out var request)) return;
        _term = entry.Term;
        _appended.Set(entry.Index.Value, request);
        if (request.Trace is { } trace) context.Traced.Appended(trace, entry.Index);
    }

    public PendingRequest? RequestOf(long proposalId) => _unappended.Find(proposalId);

    public void OnRefused(long proposalId, RequestRefusal reason)
    {
        if (Remove(proposalId) is { } request) replies.Refuse(request, reason);
    }

    /// <summary>Flags the entries whose result a client awaits here, and attaches their decoded commands.</summary>
    public CommittedEntry[] Annotate(IReadOnlyList<LogEntry> committed)
    {
        var entries = new CommittedEntry[committed.Count];
        var place = 0;
        foreach (var part in committed.Parts())
        {
            for (var index = part.Index; index <= part.Last.Index; index = index.Next)
            {
                var request = AppendedAs(part.First with { Index = index });
                entries[place++] = new CommittedEntry(part.Holder, request is not null)
                {
                    Index = index,
                    Decoded = request?.Decoded.Value,
                    Timed = request?.WindowShare > TimeSpan.Zero ? request : null,
                };
            }
        }

        return entries;
    }

    /// <summary>Answers the writes of a batch. The replies leave at the end of the turn.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        // All of them in a transactional group, where a failure is an entry like any other.
        var results = deterministic.ReleaseResults(applied);
        var now = context.Monotonic;
        replies.Rate.Count(results.Count, now);
        foreach (var result in results)
        {
            if (AppendedAs(result.Entry) is not { } request) continue;
            _appended.Remove(result.Entry.Index.Value);
            if (request.WindowShare > TimeSpan.Zero) request.Cost?.OnApplied(applied.UpTo, request.ApplyTime);
            _window?.Leave(request);
            request.Cost?.OnAnswered(request.BeganAt, now);
            Answer(request, result);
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
        _appended.Clear();
        context.Traced.LeadershipLost();
    }

    public void Close() => replies.RefuseAll(_unappended);

    // Another leader may commit another entry at the same index (B51).
    PendingRequest? AppendedAs(EntryId entry) => entry.Term == _term ? _appended.Find(entry.Index.Value) : null;

    void Answer(PendingRequest request, in EntryResult result)
    {
        var index = result.AppliedAt ?? result.Entry.Index;
        if (SessionReplies.Refusal(result) is { } refusal)
            replies.Fail(request, refusal.Outcome, refusal.Error, result.Entry.Index);
        else if (result.Failure is { } failure)
        {
            if (IdempotencyFailures.IsFull(failure)) context.Metrics.Refused(ClientOutcome.Overloaded);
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

    long BytesOf(Payload? command)
    {
        if (command is null) return 0;
        // A large command of a deterministic group does not stay in the queue, and LargeRequests bounds its bytes.
        var isSplit = !agreement.IsTransactional && command.Bytes.Length > context.Settings.MaxCommandSize;
        return isSplit ? 0 : command.Size;
    }

    PendingRequest? Remove(long proposalId)
    {
        if (_unappended.Remove(proposalId, out var request)) _window?.Leave(request);
        return request;
    }
}
