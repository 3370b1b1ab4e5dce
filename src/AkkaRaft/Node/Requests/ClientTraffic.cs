using Akka.Actor;
using Akka.Remote;

namespace AkkaRaft.Node;

/// <summary>Receives commands and queries, schedules the flush that passes them on, and sends the replies.</summary>
internal sealed class ClientTraffic(NodeContext context, ActiveNode node, LeaderHints hints, Admission admission,
    PendingWrites writes, PendingReads reads, ClientReplies replies, ClientConnections connections,
    QuiescenceDriver quiescence)
{
    bool _watchesConnections;
    bool _isFlushScheduled;

    public bool NeedsFlush => !_isFlushScheduled && writes.NextBatchCount + reads.BatchCount > 0;

    /// <param name="batch">Commands or queries.</param>
    /// <param name="client">Gets the replies.</param>
    /// <param name="isTransferring">Whether this node holds requests until the next leader is known.</param>
    public void OnRequests(IClientBatch batch, IActorRef client, bool isTransferring)
    {
        if (batch.IsOfUnsupportedClient)
        {
            client.Tell(ClientReplyBatch.Refusal(context.Id, hints.Current, batch, ClientOutcome.Rejected,
                $"The client runs {UnsupportedRelease.Name}. Nothing was done. {UnsupportedRelease.UpgradeClient}"));
        }
        else if (WhyNotHere(batch, isTransferring) is { } reason)
        {
            // A suspect leader is about to hand over, so it must not name itself.
            var leader = reason == Redirection.SuspectState ? hints.Nobody : hints.Current;
            client.Tell(ClientReplyBatch.Refusal(context.Id, leader, batch, reason.ToOutcome(),
                $"{TextOf(reason)} The request was not appended."));
        }
        else
        {
            admission.Admit(batch, client);
        }
    }

    public void OnPieceRequest(PieceRequest request, IActorRef client) =>
        client.Tell(replies.Lent.Read(request, client));

    /// <summary>The flush queues up behind the requests in the mailbox, so they all become one batch.</summary>
    public void ScheduleFlush()
    {
        _isFlushScheduled = true;
        context.Self.Tell(Flush.Instance);
    }

    public void OnFlush() => _isFlushScheduled = false;

    /// <summary>Sends the replies that this turn has produced, in one batch for each client.</summary>
    public void SendReplies()
    {
        // Requests behind a slow handler do not wake an idle group, but must be refused before their deadlines.
        if (reads.Count + writes.Count > 0) quiescence.RequestTick();
        // If another process has taken over this node's journal, a read could be stale.
        if (!node.Condition.IsDisplaced) Send(hints.Current);
    }

    public void Close()
    {
        if (!context.Options.Claim.IsCurrent) replies.Batches.WithdrawAnswers();
        Send(hints.Nobody);
        connections.Clear();
    }

    Redirection? WhyNotHere(IClientBatch batch, bool isTransferring)
    {
        var isLeader = node.State.Role == RaftRole.Leader;
        var needsLeader = batch is not QueryBatch { Options.AnyNode: true };
        if (needsLeader && !isLeader && !isTransferring) return Redirection.NotLeading;
        // A repair of the state would change what this leader had acknowledged. The core judges each read itself.
        if (node.Condition.IsSuspect && batch is ProposeBatch) return Redirection.SuspectState;
        // A leader keeps its requests while it recovers or hands over, because no other node would take them.
        if (isLeader) return null;
        // An operator's inspection runs no handler.
        if (node.Condition.IsStandby && batch is not QueryBatch { Options.Inspects: true }) return Redirection.Standby;
        // The client can ask another node, and its retries must not pile up behind the stalled handler.
        return node.Condition.IsStalled ? Redirection.Stalled : null;
    }

    string TextOf(Redirection reason) => reason switch
    {
        Redirection.SuspectState => $"Node {context.Id}: {context.Machine.Status}",
        Redirection.Standby =>
            QuotedError.Short($"Node {context.Id} is in standby, because {node.Condition.WhyStandby}."),
        Redirection.Stalled => $"The state machine of node {context.Id} is stalled.",
        _ => $"Node {context.Id} does not lead.",
    };

    void Send(LeaderHint leader)
    {
        var hasProbed = replies.Batches.Send(leader, context.Bundler, context.Self, context.Monotonic);
        if (!hasProbed || _watchesConnections) return;
        // Subscribed late: few nodes ever have so many answers in flight that a lost connection matters.
        _watchesConnections = true;
        context.System.EventStream.Subscribe(context.Self, typeof(DisassociatedEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(AssociationErrorEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(QuarantinedEvent));
    }
}
