namespace AkkaRaft.TestSupport;

internal static class Abrupt
{
    /// <summary>HOCON with which <c>ActorSystem.Terminate</c> gives a leader no time to hand over.</summary>
    public const string Termination = "akka.coordinated-shutdown.run-by-actor-system-terminate = off";
}
