using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>Tells a client which groups this process runs. A request for any other group gets no answer.</summary>
internal sealed class GroupDirectory(Func<IReadOnlyList<HostedNode>> nodes) : UntypedActor
{
    public static Props Props(Func<IReadOnlyList<HostedNode>> nodes) =>
        Akka.Actor.Props.Create(typeof(GroupDirectory), nodes);

    protected override void OnReceive(object message)
    {
        if (message is GroupsRequest) Sender.Tell(new GroupsReply(nodes()));
    }
}
