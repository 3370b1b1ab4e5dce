using Akka.Actor;

namespace AkkaRaft.TestKit.Network;

/// <summary>One direction of the simulated connection between two hosts.</summary>
internal sealed class Link(string from, string to, SimulationRandom random)
{
    public string From => from;

    public string To => to;

    public ulong Key { get; } = StableHash.Of($"{from}>{to}");

    public SimulationRandom Random => random;

    /// <summary>Whether a partition cuts the link. Messages in flight are lost too.</summary>
    public bool IsCut { get; set; }

    /// <summary>The end of a stall, until which messages wait in <see cref="Waiting"/>.</summary>
    public TimeSpan StalledUntil { get; set; }

    public List<Action> Waiting { get; } = [];

    /// <summary>The arrival time of the last message, which keeps an ordered link in order.</summary>
    public TimeSpan LastArrival { get; set; }
}

/// <summary>A serialized message on a link. Its duplicates share this object.</summary>
/// <remarks><c>Message</c> is for display; the receiver reads <c>Bytes</c>.</remarks>
internal sealed record Packet(long Number, Link Link, ActorPath? Sender, ActorPath Receiver, object Message,
    byte[] Bytes, TimeSpan SentAt)
{
    public int Copies { get; set; } = 1;
}

/// <summary>What became of a packet.</summary>
internal enum MessageFate
{
    /// <summary>Still in flight when the run ended.</summary>
    InFlight,

    Delivered,

    /// <summary>Dropped at random.</summary>
    Lost,

    /// <summary>Dropped by a partition.</summary>
    Cut,

    ReceiverDown,
}
