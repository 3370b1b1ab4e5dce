using System.Reflection;
using Akka.Actor;
using Akka.Actor.Internal;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Testing;

/// <summary>
/// The state machine of a <see cref="MachineTester{T}"/>, which the test's thread drives. It is started in an
/// ActorSystem, because only Akka can construct an actor.
/// </summary>
internal sealed class HostedMachine : IDisposable
{
    // Shared, because a system takes longer to start than most tests take to run. It has only background threads.
    static readonly Lazy<ActorSystem> Shared = new(() => ActorSystem.Create("machine-tester", """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """));

    readonly IActorRef _actor;
    readonly ActorCell _cell;

    public HostedMachine(Func<RaftStateMachine> make, IPayloadCodec codec, TimeProvider time)
    {
        var producer = new Producer(make);
        _actor = Shared.Value.ActorOf(Props.CreateBy(producer));
        (Machine, _cell) = producer.Made.Task.GetAwaiter().GetResult();
        var started = _actor.Ask<MachineStarted>(new StartMachine(codec) { Time = time }, TimeSpan.FromMinutes(1))
            .GetAwaiter().GetResult();
        codec.Admit(started.Types);
        if (started.WhyNoSnapshots is { } why)
            throw new InvalidOperationException($"The state of {Machine.GetType()} cannot be stored: {why}");
        if (MachineKinds.WhyInvalid(started) is { } invalid)
            throw new InvalidOperationException($"{Machine.GetType()} {invalid}");
    }

    public RaftStateMachine Machine { get; }

    /// <summary>Creates a new type registry, so that no test relies on types that another registered.</summary>
    public static PayloadTypes NewTypes() => new((ExtendedActorSystem)Shared.Value);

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

    public void Dispose() => Shared.Value.Stop(_actor);

    sealed class Producer(Func<RaftStateMachine> make) : IIndirectActorProducer
    {
        public TaskCompletionSource<(RaftStateMachine, ActorCell)> Made { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Type ActorType => typeof(RaftStateMachine);

        public ActorBase Produce()
        {
            try
            {
                var machine = make();
                Made.TrySetResult((machine, InternalCurrentActorCellKeeper.Current!));
                return machine;
            }
            catch (Exception cause)
            {
                Made.TrySetException(cause is TargetInvocationException { InnerException: { } inner } ? inner : cause);
                throw;
            }
        }

        public void Release(ActorBase actor)
        {
        }
    }
}
