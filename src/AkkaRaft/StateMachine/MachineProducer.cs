using Akka.Actor;

namespace AkkaRaft.StateMachine;

/// <summary>Lets Akka create a state machine by a function.</summary>
internal sealed class MachineProducer(Func<RaftStateMachine> make) : IIndirectActorProducer
{
    public Type ActorType => typeof(RaftStateMachine);

    public ActorBase Produce() => make();

    public void Release(ActorBase actor)
    {
    }
}
