using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>
/// Replaces this node's state by another member's, on an operator's request. It downloads that member's snapshot as a
/// backup would, and stores it as its newest. Then the node restarts, with its own log, term and vote.
/// </summary>
/// <remarks>
/// The copy covers all that was committed when the request came, and the node takes no snapshot of its own from then
/// on: so the copy is the newest one. It is stored only once the node's own durable log has its last entry. So it is of
/// this history, of no later term than the stored one, and the log continues it.
/// </remarks>
internal sealed class Resync(NodeContext context, ActiveNode node, PeerLinks peers, LeaderHints hints,
    SnapshotOutcomes outcomes)
{
    const int Window = 8;

    /// <summary>Bytes that may wait for the disk.</summary>
    const int MaxUnstoredBytes = 4 * 1024 * 1024;

    static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(30);
    static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);

    ResyncRequest? _request;
    (StoredSnapshot Snapshot, PiecePull Pull)? _copy;
    SnapshotMeta? _deferred;
    TimeSpan _progressAt;
    TimeSpan _askedAt;
    long _stored;

    public bool IsRunning => _request is not null;

    TimeSpan Now => context.Now.Monotonic;

    public void OnRequest(ResyncRequest request, IActorRef client)
    {
        if (outcomes.LastResync?.RequestId != request.RequestId && _request?.RequestId != request.RequestId)
        {
            if (WhyNot(request) is { } why)
            {
                client.Tell(new ResyncReply(context.Id, request.RequestId, ResyncOutcome.Failed, why));
                return;
            }

            context.Log.Warning("node {0}: replaces its state by that of node {1}, as an operator has asked",
                context.Id, request.Source);
            (_request, _progressAt, _askedAt) = (request, Now, Now - RetryAfter);
            OnTick();
        }

        client.Tell(outcomes.LastResync is { } ended && ended.RequestId == request.RequestId
            ? ended
            : request.Refuse(context.Id, hints.Current, $"It has received {_copy?.Pull.Received ?? 0} bytes."));
    }

    /// <returns>Whether the snapshot waits for the end of a resync.</returns>
    public bool Defers(SnapshotMeta at)
    {
        _deferred = IsRunning ? at : null;
        return IsRunning;
    }

    public void OnTick()
    {
        if (_request is not { } request) return;
        if (Now - _progressAt > ProgressTimeout) Fail($"there was no progress for {Phrase.Time(ProgressTimeout)}");
        else if (_copy is not null) Pull(request);
        else if (Now - _askedAt >= RetryAfter)
        {
            _askedAt = Now;
            ToSource(request,
                new BackupRequest(request.Cluster, request.Group, request.RequestId) { IsForAnyNode = false });
        }
    }

    public void OnReply(BackupReply reply)
    {
        if (_request is not { } request || _copy is not null || reply.RequestId != request.RequestId) return;
        if (reply.Outcome == BackupOutcome.Working) _progressAt = Now;
        var state = node.State;
        if (reply.Snapshot is not { } snapshot || state.IsInstalling || !state.Log.Matches(snapshot.Last)
            || snapshot.Last.Index > LogIndex.Min(state.CommitIndex, state.Log.Durable)) return;
        if (snapshot.Last.Index < state.Snapshot?.Last.Index)
        {
            Fail("a leader has sent this node a newer snapshot meanwhile");
            return;
        }

        _copy = (snapshot, new PiecePull(snapshot.Length, reply.PieceBytes, Window, Now));
        (_stored, _progressAt) = (0, Now);
        context.Children.SnapshotStore.Tell(new BeginReceiving(TransferOf(request), snapshot));
        Pull(request);
    }

    public void OnChunk(BackupChunk chunk)
    {
        if (_request is not { } request || _copy is not var (_, pull) || pull.IsComplete
            || chunk.RequestId != request.RequestId) return;
        if (chunk.IsGone)
        {
            Fail($"node {request.Source} no longer has its snapshot");
        }
        else if (pull.Accept(chunk.Offset, chunk.Bytes.Length, Now))
        {
            context.Children.SnapshotStore.Tell(new StoreSnapshotChunk(TransferOf(request), chunk.Offset, chunk.Bytes));
            Pull(request);
        }
    }

    /// <returns>Whether the message belongs to a resync. Those use term zero, which no leader has.</returns>
    public bool OnWritten(Input input)
    {
        var current = _request is null ? (TransferId?)null : TransferOf(_request);
        switch (input)
        {
            case SnapshotChunkStored stored when stored.Transfer.Term == Term.Zero:
                if (stored.Transfer != current) return true;
                (_stored, _progressAt) = (stored.UpTo, Now);
                Pull(_request!);
                return true;
            case SnapshotNotReceived failed when failed.Transfer.Term == Term.Zero:
                if (failed.Transfer == current) Fail("the snapshot could not be stored; the node's log says why");
                return true;
            case SnapshotReceived received when received.Transfer.Term == Term.Zero:
                // The core does not know that snapshot.
                node.RequestExit(new NodeExit.Replay("its state was replaced by another node's"));
                if (received.Transfer == current)
                    outcomes.LastResync = new ResyncReply(context.Id, _request!.RequestId, ResyncOutcome.Done, "");
                return true;
            default:
                return false;
        }
    }

    static TransferId TransferOf(ResyncRequest request) => new(Term.Zero, request.RequestId);

    string? WhyNot(ResyncRequest request)
    {
        if (_request is not null) return "another resync is running";
        if (!node.State.Options.TakesSnapshots) return "its state machine takes no snapshots";
        if (node.State.Repair is not null) return "it is repairing its log";
        if (request.Source == context.Id || node.State.Configuration.Find(request.Source) is null)
            return $"node {request.Source} is not another member";
        return null;
    }

    void Pull(ResyncRequest request)
    {
        var (snapshot, pull) = _copy!.Value;
        foreach (var (offset, length) in pull.NextRequests(Now, _stored + MaxUnstoredBytes))
        {
            ToSource(request, new BackupChunkRequest(request.Cluster, request.Group, request.RequestId,
                SnapshotName.Of(snapshot), offset, length));
        }
    }

    void ToSource(ResyncRequest request, object message) => context.Tell(peers.AddressOf(request.Source), message);

    void Fail(string why)
    {
        context.Log.Warning("node {0}: the resync failed, and its state is as it was: {1}", context.Id, why);
        outcomes.LastResync = new ResyncReply(context.Id, _request!.RequestId, ResyncOutcome.Failed, why);
        context.Children.SnapshotStore.Tell(new AbandonReceiving(TransferOf(_request)));
        var deferred = _deferred;
        (_request, _copy, _deferred) = (null, null, null);
        if (deferred is not null) node.Step(new SnapshotNotStored(deferred));
    }
}
