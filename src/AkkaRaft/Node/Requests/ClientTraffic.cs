using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Batches clients' requests for the core, sends the replies, and gives up clients that take none.</summary>
internal sealed class ClientTraffic(NodeContext context, ActiveNode node)
{
    TimeSpan _lookedAt;
    bool _hearsOfConnections;
    bool _flushing;

    // Checked after the replies of a step are counted.
    bool _hasRoom;

    bool IsHeld => node.Transfers.HoldsRequests || node.Upgrades.AwaitsAgreement;

    /// <summary>Requests that wait in the mailbox become one batch, with the flush behind them.</summary>
    public void OnRequests(IClientBatch batch, IActorRef sender)
    {
        if (node.State.Role != RaftRole.Leader && !node.Transfers.HoldsRequests
            && batch is not QueryBatch { Terms.AnyNode: true })
        {
            sender.Tell(batch.Refuse(context.Id, node.Leader, $"Node {context.Id} does not lead."));
            return;
        }

        // The client may ask another node, and its retries must not pile up behind the handler.
        if (node.State is { Role: not RaftRole.Leader, Machine: RaftMachineCondition.Stalled })
        {
            sender.Tell(batch.Refuse(context.Id, node.Leader, $"The state machine of node {context.Id} is stalled."));
            return;
        }

        // A repair of the state would change what this leader had acknowledged.
        if (node.State.IsStateSuspect && batch is ProposeBatch)
        {
            sender.Tell(batch.Refuse(context.Id, node.Nobody, $"Node {context.Id}: {context.Machine.Status}"));
            return;
        }

        if (batch is ProposeBatch proposals) node.Requests.Gather(proposals, sender);
        else node.Requests.Gather((QueryBatch)batch, sender);
        FlushSoon();
    }

    public void FlushSoon()
    {
        if (_flushing || !node.Requests.HasGathered || IsHeld) return;
        _flushing = true;
        context.Self.Tell(Flush.Instance);
    }

    public void OnFlush()
    {
        _flushing = false;
        if (IsHeld) return;
        // Another leader knows better which commands the group takes.
        if (node.Requests.HasCommands && node.State.Role == RaftRole.Leader)
        {
            node.Upgrades.Agree();
            node.Requests.Share(node.Upgrades.ForAllMembers);
        }

        var (proposals, reads) = node.Requests.TakeGathered();
        if (proposals is not null && node.Fragments.TakeLarge(proposals) is { } small)
            node.Failures.Record(small.Proposals);
        foreach (var read in reads) node.Step(read);
    }

    public void SendReplies(LeaderHint leader)
    {
        if (!node.Requests.Replies.Send(leader, context.Bundler, context.Self, context.Now.Monotonic)
            || _hearsOfConnections) return;

        // Few nodes ever have so many answers under way that a lost connection matters.
        _hearsOfConnections = true;
        context.System.EventStream.Subscribe(context.Self, typeof(DisassociatedEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(AssociationErrorEvent));
        context.System.EventStream.Subscribe(context.Self, typeof(QuarantinedEvent));
    }

    /// <summary>Another process may have gone on as this node: then answers may be stale.</summary>
    public void SendLastReplies()
    {
        if (!context.Options.Claim.IsCurrent) node.Requests.Replies.TakeBackAnswers();
        SendReplies(node.Nobody);
    }

    public void RunDelayed()
    {
        if (!_hasRoom) return;
        _hasRoom = false;
        if (context.Connections.Delayed == 0) return;
        foreach (var query in node.Requests.TakeDelayed()) context.Machine.Add(query);
        context.Machine.RunQueries();
        FlushSoon();
    }

    public void WatchClients()
    {
        var now = context.Now.Monotonic;
        _hasRoom = true;
        while (context.Connections.TakeSilent(now) is var (connection, queries))
        {
            var patience = ClientConnections.Patience.TotalSeconds;
            context.Log.Warning(
                "node {0}: the client at {1} has taken no answer for {2} s; {3} of its queries get no answer",
                context.Id, connection.Place, patience, queries.Count);
            node.Requests.GiveUp(
                queries,
                $"Node {context.Id} has not answered, because this client took none of its answers for "
                + $"{patience} s.");
        }

        if (now - _lookedAt < ClientConnections.AskAgainAfter) return;
        _lookedAt = now;
        foreach (var (client, question) in context.Connections.AskAgain(now)) client.Tell(question, context.Self);
        context.Connections.ForgetIdle();
    }

    public void OnAnswered(QueriesAnswered answered)
    {
        foreach (var answer in answered.Answers) node.Requests.OnAnswered(answer);
        _hasRoom = true;
    }

    public void OnTaken(ActorIdentity taken)
    {
        context.Connections.OnAnswered(taken.MessageId, context.Now.Monotonic);
        _hasRoom = true;
    }

    public void OnClientGone(object happened)
    {
        var address = happened is QuarantinedEvent quarantined
            ? quarantined.Address
            : ((AssociationEvent)happened).RemoteAddress;
        node.Requests.GiveUp(context.Connections.OnGone(address), null);
        _hasRoom = true;
    }
}
