using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Begins every transfer of the leadership: for a client, before a stop, after a journal failure, and when the
/// <see cref="LeaderPlacement"/> has decided on one.
/// </summary>
internal sealed class TransferRequests(NodeContext context, ActiveNode node, LeaderHints hints)
{
    const string TransferTimer = "transfer";

    // By the core's request id.
    readonly Dictionary<long, (IActorRef Client, long RequestId)> _transfers = [];

    readonly List<TaskCompletionSource> _transfersAwaited = [];

    long _lastTransfer;
    bool _stopsAfterTransfer;
    TimeSpan? _heldUntil;

    /// <summary>Set while a leader whose journal has failed transfers leadership, before it restarts.</summary>
    public NodeFault? JournalFault { get; private set; }

    bool TransfersBeforeStop => _transfersAwaited.Count > 0 || _stopsAfterTransfer || JournalFault is not null;

    /// <summary>
    /// Whether client requests are held, because no node accepts them during a transfer. They are not appended, so the
    /// client can safely retry them at the next leader.
    /// </summary>
    public bool HoldsRequests => node.State.Leadership is { Transfer: not null } || (_heldUntil is { } until
        && node.State is { Role: not RaftRole.Leader, Leader: null } && context.Now.Monotonic < until);

    public void OnRequest(TransferRequest request, IActorRef sender)
    {
        if (_transfers.Count >= context.Settings.MaxPendingReads)
        {
            sender.Tell(new TransferReply(context.Id, hints.Current, request.RequestId, TransferOutcome.Busy,
                "too many have asked"));
            return;
        }

        _transfers.Add(++_lastTransfer, (sender, request.RequestId));
        BeginTransfer(_lastTransfer, request.To, isOptional: true);
    }

    /// <summary>For <see cref="LeaderPlacement"/>. Nobody waits for the outcome.</summary>
    public void BeginByItself(NodeId to) => BeginTransfer(TransferLeadership.ByItself, to);

    void BeginTransfer(long id, NodeId? to, bool isOptional = false)
    {
        var before = node.State.Leadership?.Transfer;
        node.Step(new TransferLeadership(id, to) { IsOptional = isOptional });
        if (node.State.Leadership?.Transfer is { } begun && begun != before)
            context.Log.Info("node {0}: transfers leadership to node {1}; requests wait meanwhile",
                context.Id, begun.Target);
    }

    public void OnEnded(TransferEnded ended)
    {
        if (ended.Outcome == TransferOutcome.Transferred)
            _heldUntil = context.Now.Monotonic + context.Settings.ElectionTimeoutMin;
        if (ended.Outcome == TransferOutcome.TimedOut)
            context.Log.Warning("node {0}: the leadership transfer to node {1} failed, and this node still leads: {2}",
                context.Id, ended.Target, ended.Why);
        if (ended.RequestId == TransferLeadership.ByItself) return;
        if (_transfers.Remove(ended.RequestId, out var asker))
            asker.Client.Tell(new TransferReply(context.Id, hints.Current, asker.RequestId, ended.Outcome, ended.Why),
                context.Self);
        // The node stops without a transfer.
        else if (ended.Outcome != TransferOutcome.Transferred) EndTransferBeforeStop();
    }

    /// <summary>Transfers leadership, then completes <paramref name="done"/>, or stops if that is null.</summary>
    public void OnTransferBeforeStop(TaskCompletionSource? done)
    {
        var began = !TransfersBeforeStop;
        if (done is null) _stopsAfterTransfer = true;
        else _transfersAwaited.Add(done);
        if (began) BeginTransferBeforeStop();
    }

    public void OnJournalFailed(NodeFault fault)
    {
        var hadBegun = TransfersBeforeStop;
        JournalFault = fault;
        if (!hadBegun) BeginTransferBeforeStop();
    }

    void BeginTransferBeforeStop()
    {
        context.Timers.SetTimer(TransferTimer, TransferOverdue.Instance, context.Settings.ElectionTimeoutMax * 2,
            repeat: false);
        BeginTransfer(++_lastTransfer, null);
    }

    public bool LeadsOthers => node.State is { Role: RaftRole.Leader, IsOnlyVoter: false };

    public void StopIfHandedOver()
    {
        if (TransfersBeforeStop && node.State is { Role: not RaftRole.Leader, Leader: not null })
            EndTransferBeforeStop();
    }

    public void EndTransferBeforeStop()
    {
        context.Timers.CancelTimer(TransferTimer);
        foreach (var done in _transfersAwaited) done.TrySetResult();
        _transfersAwaited.Clear();
        if (JournalFault is not null) context.Self.Tell(RestartAfterTransfer.Instance);
        if (!_stopsAfterTransfer) return;
        _stopsAfterTransfer = false;
        context.Self.Tell(StopNode.WithoutTransfer);
    }

    public void Close(string why)
    {
        JournalFault = null;
        EndTransferBeforeStop();
        foreach (var (client, requestId) in _transfers.OrderBy(pair => pair.Key).Select(pair => pair.Value))
            client.Tell(new TransferReply(context.Id, hints.Nobody, requestId, TransferOutcome.NotLeader, why),
                context.Self);
    }
}
