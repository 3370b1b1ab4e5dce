using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote;

namespace AkkaRaft.TestKit.Network;

/// <summary>An actor of another host. A remote reference, because only messages to those are batched.</summary>
internal sealed class SimulatedRef(SimulatedProvider provider, ActorPath path)
    : RemoteActorRef(null, provider.Host.Address, path, null, null, null)
{
    public override IInternalActorRef Parent => new SimulatedRef(provider, Path.Parent);

    public override IActorRefProvider Provider => provider;

    public override IActorRef GetChild(IReadOnlyList<string> name) =>
        new SimulatedRef(provider, name.Aggregate(Path, (parent, child) => parent / child));

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is ActorSelectionMessage selection)
        {
            var target = selection.Elements.Aggregate(Path, (parent, element) => parent / element.ToString()!);
            provider.Host.Network.Send(provider.Host, target, selection.Message, sender);
        }
        else
        {
            provider.Host.Network.Send(provider.Host, Path, message, sender);
        }
    }

    public override void SendSystemMessage(ISystemMessage message) => provider.Host.Kernel.ReportLeak(
        $"{provider.Host.Name} sent the system message {message.GetType().Name} to {Path}: watching or stopping "
        + "actors of other nodes is not part of the simulation");
}
