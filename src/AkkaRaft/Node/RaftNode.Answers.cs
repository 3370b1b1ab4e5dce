using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Protocol;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Sends replies to clients, and gives up clients that take none.</summary>
internal sealed partial class RaftNode
{
    readonly ClientConnections _connections;

    TimeSpan _lookedAt;
    bool _hearsOfConnections;

    // Checked after the replies of a step are counted.
    bool _hasRoom;

    void SendReplies(LeaderHint leader)
    {
        if (_requests is null || !_requests.Replies.Send(leader, Self, Now.Monotonic) || _hearsOfConnections) return;

        // Few nodes ever have so many answers under way that a lost connection matters.
        _hearsOfConnections = true;
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(QuarantinedEvent));
    }

    /// <summary>Another process may have gone on as this node: then answers may be stale.</summary>
    void SendLastReplies()
    {
        if (!_options.Claim.IsCurrent) _requests?.Replies.TakeBackAnswers();
        SendReplies(Nobody);
    }

    void RunDelayed()
    {
        _hasRoom = false;
        if (_connections.Delayed == 0) return;
        _queries.AddRange(_requests!.TakeDelayed());
        RunQueries();
        FlushSoon();
    }

    void WatchClients()
    {
        var now = Now.Monotonic;
        _hasRoom = true;
        while (_connections.TakeSilent(now) is var (connection, queries))
        {
            var patience = ClientConnections.Patience.TotalSeconds;
            _log.Warning(
                "node {0}: the client at {1} has taken no answer for {2} s; {3} of its queries get no answer",
                _settings.NodeId, connection.Place, patience, queries.Count);
            _requests!.GiveUp(
                queries,
                $"Node {_settings.NodeId} has not answered, because this client took none of its answers for "
                + $"{patience} s.");
        }

        if (now - _lookedAt < ClientConnections.AskAgainAfter) return;
        _lookedAt = now;
        foreach (var (client, question) in _connections.AskAgain(now)) client.Tell(question, Self);
        _connections.ForgetIdle();
    }

    void OnClientGone(object happened)
    {
        var address = happened is QuarantinedEvent quarantined
            ? quarantined.Address
            : ((AssociationEvent)happened).RemoteAddress;
        _requests!.GiveUp(_connections.OnGone(address), null);
        _hasRoom = true;
    }
}
