using Akka.Actor;
using Akka.Actor.Setup;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Lets the simulation and tests observe an ActorSystem's nodes, and imitate the previous release.</summary>
internal sealed class NodeSetup : Setup
{
    public INodeObserver? Observer { get; init; }

    /// <summary>The highest wire and log format version that the nodes advertise.</summary>
    public int HighestFormat { get; init; } = Formats.Newest;

    /// <summary>Replaces <see cref="Transport.PortProbe"/>.</summary>
    public Func<Address, Task<bool>>? IsRefused { get; init; }

    /// <summary>Replaces <see cref="ResourceGauge"/>.</summary>
    public Func<RaftResources>? Resources { get; init; }

    public static NodeSetup Of(ActorSystem system) => system.Settings.Setup.Get<NodeSetup>().GetOrElse(new());
}
