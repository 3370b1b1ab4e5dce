using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Answers under way to one client process. Only <see cref="ClientConnections"/> changes it.</summary>
internal sealed class ClientConnection(string place)
{
    /// <summary>For all clients in this process: their answers cross no network.</summary>
    public static readonly ClientConnection Near = new("this process");

    public string Place { get; } = place;

    public bool IsNear => ReferenceEquals(this, Near);

    /// <summary>The newest format that it reads, by its last request.</summary>
    public int HighestFormat { get; set; } = Formats.First;

    /// <summary>Bytes sent since the last question.</summary>
    public long Unasked { get; set; }

    /// <summary>Bytes before an unanswered question.</summary>
    public long Untaken { get; set; }

    /// <summary>Queries in the state machine.</summary>
    public int Running { get; set; }

    /// <summary>Unanswered ones, with the bytes sent before each.</summary>
    public Queue<(string Question, long Bytes, TimeSpan At)> Questions { get; } = new();

    /// <summary>Queries that wait for room.</summary>
    public Queue<RunQuery> Delayed { get; } = new();

    /// <summary>When it last answered a question.</summary>
    public TimeSpan TookAt { get; set; }

    public (IActorRef Client, TimeSpan At) Asked { get; set; } = (ActorRefs.Nobody, TimeSpan.Zero);

    /// <summary>Whether a request came since the last question.</summary>
    public bool IsHeard { get; set; }
}
