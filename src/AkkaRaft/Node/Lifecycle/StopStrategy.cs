using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Akka's default restarts a child that throws: an FSM without its role, a machine without its state, a journal while
/// its predecessor's write still runs.
/// </summary>
internal sealed class StopStrategy : OneForOneStrategy
{
    readonly Dictionary<IActorRef, Exception> _causes = [];

    public StopStrategy() : base(_ => Directive.Stop)
    {
    }

    /// <summary>Returned once.</summary>
    public Exception? TakeCause(IActorRef child) => _causes.Remove(child, out var cause) ? cause : null;

    protected override Directive Handle(IActorRef child, Exception exception)
    {
        _causes[child] = exception;
        return Directive.Stop;
    }
}
