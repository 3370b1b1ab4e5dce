using System.Runtime.InteropServices;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks commands and session calls from admission to reply. Each ends exactly once: refused before it was appended,
/// applied, or with an unknown outcome.
/// </summary>
internal sealed class PendingWrites(NodeContext context, ClientReplies replies, ClientConnections connections,
    CommandFailures failures) : INodeFeature, IProposer
{
    readonly List<Proposal> _batch = [];
    readonly Dictionary<long, PendingRequest> _unappended = replies.NewBacklog<long>();

    // By index and term: another leader may commit another entry at the same index (B51).
    readonly Dictionary<EntryId, PendingRequest> _appended = replies.NewBacklog<EntryId>();

    /// <summary>The writes that count toward <c>max-pending-proposals</c>.</summary>
    public int Count => _appended.Count + _unappended.Count;

    /// <summary>The proposals that were admitted since the last flush.</summary>
    public ReadOnlySpan<Proposal> Batch => CollectionsMarshal.AsSpan(_batch);

    public long BatchBytes { get; private set; }

    public void Add(PendingRequest request, Proposal proposal, long bytes)
    {
        _unappended.Add(request.Id, request);
        _batch.Add(proposal);
        BatchBytes += bytes;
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
                _unappended.Remove(request.Id);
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
            _unappended.Remove(_batch[i].ProposalId, out var request);
            _batch.RemoveAt(i);
            var notYet = whyNotYet();
            var outcome = notYet is null ? ClientOutcome.Rejected : ClientOutcome.NotAgreed;
            context.Metrics.Refused(outcome);
            replies.Fail(request!, new ClientReply(request!.RequestId, outcome, LogIndex.Zero, null,
                notYet ?? KeyFailures.Unsupported) { IsKeyUnsupported = notYet is null });
        }
    }

    public void ClearBatch()
    {
        _batch.Clear();
        BatchBytes = 0;
    }

    public void OnAppended(long proposalId, EntryId entry)
    {
        if (!_unappended.Remove(proposalId, out var request)) return;
        _appended.Add(entry, request);
        if (request.Trace is { } trace) context.Traced.Appended(trace, entry.Index);
    }

    public object? TakeDecoded(long proposalId)
    {
        if (!_unappended.TryGetValue(proposalId, out var request)) return null;
        (var decoded, request.Decoded) = (request.Decoded.Value, default);
        return decoded;
    }

    public void OnRefused(long proposalId, RequestRefusal reason)
    {
        if (_unappended.Remove(proposalId, out var request)) replies.Refuse(request, reason);
    }

    /// <summary>Flags the entries whose result a client awaits here, and attaches their decoded commands.</summary>
    public CommittedEntry[] Annotate(IReadOnlyList<LogEntry> committed)
    {
        var entries = new CommittedEntry[committed.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            var request = _appended.GetValueOrDefault(committed[i].Id);
            entries[i] = new CommittedEntry(committed[i], request is not null) { Decoded = request?.Decoded.Value };
        }

        return entries;
    }

    public void OnApplied(EntriesApplied applied)
    {
        var results = failures.ReleaseResults(applied);
        replies.Rate.Count(results.Count, context.Now.Monotonic);
        foreach (var result in results)
        {
            if (!_appended.Remove(result.Entry, out var request)) continue;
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
        _appended.Clear();
        context.Traced.LeadershipLost();
    }

    public void Close(string why) => replies.RefuseAll(_unappended);
}
