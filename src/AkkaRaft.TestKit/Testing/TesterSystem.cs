using Akka.Actor;

namespace AkkaRaft.TestKit.Testing;

/// <summary>The ActorSystem in which tests run state machines without a node.</summary>
internal static class TesterSystem
{
    public const string Quiet = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """;

    // Shared, because a system takes longer to start than most tests take to run. It has only background threads.
    static readonly Lazy<ActorSystem> Shared = new(() => ActorSystem.Create("machine-tester", Quiet));

    public static ActorSystem Instance => Shared.Value;

    /// <summary>Creates a new type registry, so that no test relies on types that another registered.</summary>
    public static PayloadTypes NewTypes() => new((ExtendedActorSystem)Instance);
}
