using System.Reflection;
using Akka.Actor;
using Akka.Actor.Internal;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A state machine without a node, which the caller's thread drives. It is started in an ActorSystem, because only Akka
/// can construct an actor.
/// </summary>
internal sealed class HostedMachine : IDisposable
{
    readonly ActorSystem _system;
    readonly IActorRef _actor;
    readonly ActorCell _cell;

    /// <exception cref="InvalidOperationException">A node would refuse to start with this machine.</exception>
    public HostedMachine(ActorSystem system, Func<RaftStateMachine> make, StartMachine start)
    {
        TaskCompletionSource<(RaftStateMachine, ActorCell)> made =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        (_system, _actor) = (system, system.ActorOf(Props.CreateBy(new MachineProducer(() => Make(make, made)))));
        (Machine, _cell) = made.Task.GetAwaiter().GetResult();
        Started = _actor.Ask<MachineStarted>(start, TimeSpan.FromMinutes(1)).GetAwaiter().GetResult();
        new TypeAdmission(Started, start.Codec).Admit();
        if (Started.WhyNoSnapshots is { } why)
            throw new InvalidOperationException($"The state of {Machine.GetType()} cannot be stored: {why}");
        if (Started.WhyInvalid is { } invalid)
            throw new InvalidOperationException($"{Machine.GetType()} {invalid}");
    }

    public RaftStateMachine Machine { get; }

    public MachineStarted Started { get; }

    /// <summary>Delivers no more messages to the actor: their handler would read the state on another thread.</summary>
    public void SuspendMailbox() => ((IInternalActorRef)_actor).Suspend();

    /// <summary>Runs work on this thread as the actor, so that a handler can use its Context.</summary>
    public TResult Run<TResult>(Func<Replica, TResult> work)
    {
        var before = InternalCurrentActorCellKeeper.Current;
        InternalCurrentActorCellKeeper.Current = _cell;
        try
        {
            return work(Machine.Replica);
        }
        finally
        {
            InternalCurrentActorCellKeeper.Current = before;
        }
    }

    public void Dispose() => _system.Stop(_actor);

    static RaftStateMachine Make(Func<RaftStateMachine> make, TaskCompletionSource<(RaftStateMachine, ActorCell)> made)
    {
        try
        {
            var machine = make();
            made.TrySetResult((machine, InternalCurrentActorCellKeeper.Current!));
            return machine;
        }
        catch (Exception cause)
        {
            made.TrySetException(cause is TargetInvocationException { InnerException: { } inner } ? inner : cause);
            throw;
        }
    }
}
