using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Calls the placement, and the parts whose facts it needs, from the hooks of a feature.</summary>
internal sealed class PlacementHooks(Standby standby, BuildHandover builds, LeaderPlacement placement,
    LeaderMigration migration) : INodeFeature
{
    public void Start() => standby.Start();

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is TrialEnded) standby.OnTrialEnded(sender);
        return message is TrialEnded or TransferReply;
    }

    public void BeforeEffects(Input input, IReadOnlyList<Effect> effects) => placement.Balancing.OnInput(input);

    public void OnTick()
    {
        builds.OnTick();
        standby.OnTick();
        placement.OnTick(migration.IsUnderWay);
    }

    public void AfterMessage()
    {
        standby.Advance(migration.IsUnderWay);
        placement.Advance(migration.IsUnderWay);
    }

    public void OnLeadershipLost(string why)
    {
        builds.OnLeadershipLost();
        standby.OnLeadershipLost();
        placement.Balancing.ForgetFitness();
    }

    public void Close(string why) => placement.Balancing.Close();

    public RaftStatus AddTo(RaftStatus status) => standby.AddTo(status);
}
