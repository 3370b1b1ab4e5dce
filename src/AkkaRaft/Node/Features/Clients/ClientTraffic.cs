using Akka.Actor;
using Akka.Remote;

namespace AkkaRaft.Node;

/// <summary>Receives commands and queries, passes them to the core in batches, and sends the replies.</summary>
internal sealed class ClientTraffic(NodeContext context, ActiveNode node, ProposalQueue proposals, LeaderHints hints,
    TransferRequests transfers, GroupUpgrades upgrades, Admission admission, PendingWrites writes, PendingReads reads,
    WriteFlush flush, ClientReplies replies, ClientConnections connections, QuiescenceDriver quiescence) : INodeFeature
{
    bool _watchesConnections;
    bool _isFlushScheduled;

    bool IsHeld => transfers.HoldsRequests || upgrades.AwaitsAgreement;

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is QueryBatch { Canceled: [_, ..] canceled }) reads.Cancel(sender, canceled);
        else if (message is IClientBatch batch) OnRequests(batch, sender);
        else if (message is Flush) OnFlush();
        else return false;
        return true;
    }

    public void AfterMessage()
    {
        reads.Advance();
        // Requests behind a slow handler do not wake an idle group, but must be refused before their deadlines.
        if (reads.Count + writes.Count > 0) quiescence.RequestTick();
        ScheduleFlush();
        // If another process has taken over this node's journal, a read could be stale.
        if (context.Options.Claim.IsCurrent) SendReplies(hints.Current);
        if (reads.ResumeDelayed()) ScheduleFlush();
    }

    public void Close(string why)
    {
        if (!context.Options.Claim.IsCurrent) replies.Batches.WithdrawAnswers();
        SendReplies(hints.Nobody);
        connections.Clear();
    }

    void OnRequests(IClientBatch batch, IActorRef sender)
    {
        if (batch.IsOfUnsupportedClient)
            sender.Tell(ClientReplyBatch.Refusal(context.Id, hints.Current, batch, ClientOutcome.Rejected,
                $"The client runs {UnsupportedRelease.Name}. Nothing was done. {UnsupportedRelease.UpgradeClient}"));
        else if (node.State.Role != RaftRole.Leader && !transfers.HoldsRequests
            && batch is not QueryBatch { Options.AnyNode: true })
            sender.Tell(batch.Refuse(context.Id, hints.Current, $"Node {context.Id} does not lead."));
        else if (node.State.Role != RaftRole.Leader && context.Machine.Fitness is { IsStandby: true, Why: var why }
            && batch is not QueryBatch { Options.Inspects: true })
            sender.Tell(batch.Refuse(context.Id, hints.Current, QuotedError.Short(
                $"Node {context.Id} is in standby, because {why}.")));
        // The client can ask another node, and its retries must not pile up behind the stalled handler.
        else if (node.State is { Role: not RaftRole.Leader, Machine: RaftMachineCondition.Stalled }
            && !context.Machine.OnlyStandsBy)
            sender.Tell(batch.Refuse(context.Id, hints.Current, $"The state machine of node {context.Id} is stalled."));
        // A repair of the state would change what this leader had acknowledged.
        else if (node.State.IsStateSuspect && batch is ProposeBatch)
            sender.Tell(batch.Refuse(context.Id, hints.Nobody, $"Node {context.Id}: {context.Machine.Status}"));
        else admission.Admit(batch, sender);
    }

    // The flush queues up behind the requests that are in the mailbox already, so they all become one batch.
    void ScheduleFlush()
    {
        if (_isFlushScheduled || writes.NextBatchCount + reads.BatchCount == 0 || IsHeld) return;
        _isFlushScheduled = true;
        context.Self.Tell(Flush.Instance);
    }

    void OnFlush()
    {
        _isFlushScheduled = false;
        if (IsHeld) return;
        flush.Run();
        var queries = reads.TakeBatch();
        proposals.Submit();
        foreach (var read in queries) node.Step(read);
    }

    void SendReplies(LeaderHint leader)
    {
        var hasProbed = replies.Batches.Send(leader, context.Bundler, context.Self, context.Now.Monotonic);
        if (!hasProbed || _watchesConnections) return;

        // Subscribed late: few nodes ever have so many answers in flight that a lost connection matters.
        _watchesConnections = true;
        context.System.EventStream.Subscribe(context.Self, typeof(DisassociatedEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(AssociationErrorEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(QuarantinedEvent));
    }
}
