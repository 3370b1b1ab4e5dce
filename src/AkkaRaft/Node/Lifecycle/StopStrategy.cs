using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Stops a child that throws, and keeps the exception. Akka's default would restart it: an FSM would lose its role, a
/// machine its state, and a journal would open while its predecessor's write is in flight.
/// </summary>
internal sealed class StopStrategy : OneForOneStrategy
{
    readonly Dictionary<IActorRef, Exception> _causes = [];

    IActorRef? _dismissed;

    public StopStrategy() : base(_ => Directive.Stop)
    {
    }

    /// <summary>Returns and forgets the exception that stopped a child.</summary>
    public Exception? TakeCause(IActorRef child) => _causes.Remove(child, out var cause) ? cause : null;

    /// <summary>
    /// Call it when the node closes its storage. A machine that is still at work then loses its tables on disk, and
    /// fails at its next read. That ends its work early, and is no error.
    /// </summary>
    public void Dismiss(IActorRef machine)
    {
        if (!machine.IsNobody()) _dismissed = machine;
    }

    protected override Directive Handle(IActorRef child, Exception exception)
    {
        _causes[child] = exception;
        return Directive.Stop;
    }

    protected override void LogFailure(IActorContext context, IActorRef child, Exception cause, Directive directive)
    {
        if (cause is TablesUnreadableException && child.Equals(_dismissed)) return;
        base.LogFailure(context, child, cause, directive);
    }
}
