using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The flow-control state of one client process. Only <see cref="ClientConnections"/> changes it.</summary>
internal sealed class ClientConnection(string address)
{
    /// <summary>The connection of all clients in this process, whose answers cross no network.</summary>
    public static readonly ClientConnection Local = new("this process");

    public string Address { get; } = address;

    public bool IsLocal => ReferenceEquals(this, Local);

    /// <summary>Bytes sent since the last probe, a message whose answer acknowledges all earlier bytes.</summary>
    public long UnprobedBytes { get; set; }

    /// <summary>Bytes sent before a probe that is not answered yet.</summary>
    public long UnackedBytes { get; set; }

    /// <summary>Queries in the state machine.</summary>
    public int Running { get; set; }

    /// <summary>Unanswered probes, with the bytes that each one covers.</summary>
    public Queue<(string Id, long Bytes, TimeSpan At)> Probes { get; } = new();

    /// <summary>Queries that wait for memory for their answers.</summary>
    public Queue<RunQuery> Delayed { get; } = new();

    /// <summary>When the client last answered a probe.</summary>
    public TimeSpan AckedAt { get; set; }

    /// <summary>The client that was answered last, which gets the probes.</summary>
    public IActorRef Client { get; set; } = ActorRefs.Nobody;

    public TimeSpan ProbedAt { get; set; }

    /// <summary>The newest format that the process reads, by its last request.</summary>
    public int HighestFormat { get; set; }

    /// <summary>Whether a request has arrived since the last probe.</summary>
    public bool HasNewRequest { get; set; }
}
