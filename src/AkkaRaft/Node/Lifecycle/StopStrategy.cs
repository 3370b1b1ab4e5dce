using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Stops a child that throws, and keeps the exception. Akka's default would restart it: an FSM would lose its role, a
/// machine its state, and a journal would open while its predecessor's write is in flight.
/// </summary>
internal sealed class StopStrategy : OneForOneStrategy
{
    readonly Dictionary<IActorRef, Exception> _causes = [];

    public StopStrategy() : base(_ => Directive.Stop)
    {
    }

    /// <summary>Returns and forgets the exception that stopped a child.</summary>
    public Exception? TakeCause(IActorRef child) => _causes.Remove(child, out var cause) ? cause : null;

    protected override Directive Handle(IActorRef child, Exception exception)
    {
        _causes[child] = exception;
        return Directive.Stop;
    }
}
