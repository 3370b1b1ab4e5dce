using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Answers under way to one client process. Only <see cref="ClientConnections"/> changes it.</summary>
internal sealed class ClientConnection(string address)
{
    /// <summary>For all clients in this process: their answers cross no network.</summary>
    public static readonly ClientConnection Local = new("this process");

    public string Address { get; } = address;

    public bool IsLocal => ReferenceEquals(this, Local);

    /// <summary>The newest format that it reads, by its last request.</summary>
    public int HighestFormat { get; set; } = Formats.First;

    /// <summary>Bytes sent since the last question.</summary>
    public long UnprobedBytes { get; set; }

    /// <summary>Bytes before an unanswered question.</summary>
    public long UnackedBytes { get; set; }

    /// <summary>Queries in the state machine.</summary>
    public int Running { get; set; }

    /// <summary>Unanswered ones, with the bytes sent before each.</summary>
    public Queue<(string Id, long Bytes, TimeSpan At)> Probes { get; } = new();

    /// <summary>Queries that wait for room.</summary>
    public Queue<RunQuery> Delayed { get; } = new();

    /// <summary>When it last answered a question.</summary>
    public TimeSpan AckedAt { get; set; }

    public (IActorRef Client, TimeSpan At) LastProbe { get; set; } = (ActorRefs.Nobody, TimeSpan.Zero);

    /// <summary>Whether a request came since the last question.</summary>
    public bool HasNewRequest { get; set; }
}
