using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaRaft.Sockets;
using AkkaRaft.Transport;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// The transport of an application that names none: AkkaRaft's sockets if they support all of its settings, otherwise
/// DotNetty. It decides when remoting starts, since settings may still be added after <c>WithRaft</c>.
/// </summary>
internal sealed class HostedTransport : AkkaTransport
{
    readonly AkkaTransport _chosen;

    /// <summary>Called by Akka.Remote.</summary>
    public HostedTransport(ActorSystem system, Config config)
    {
        (System, Config) = (system, ClientAddress.UnlessNamed(config, system));
        try
        {
            SocketSettings.Create(Config);
            _chosen = new SocketTransport(system, Config);
        }
        catch (RaftSettingsException unsupported)
        {
            Logging.GetLogger(system, typeof(Raft)).Warning("{0}",
                "Akka.Remote keeps its own transport, DotNetty, because AkkaRaft's faster sockets do not support "
                + $"these settings: {string.Join(" ", unsupported.Errors)} To keep DotNetty without this warning, set "
                + $"{SocketSettings.TransportKey} = \"{SocketSettings.DotNettyTransport}\" before WithRaft.");
            _chosen = (AkkaTransport)Activator.CreateInstance(
                Type.GetType(SocketSettings.DotNettyTransport, throwOnError: true)!, system, Config)!;
        }
    }

    public override string SchemeIdentifier => _chosen.SchemeIdentifier;

    public override long MaximumPayloadBytes => _chosen.MaximumPayloadBytes;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => _chosen.Listen();

    public override bool IsResponsibleFor(Address remote) => _chosen.IsResponsibleFor(remote);

    public override Task<AssociationHandle> Associate(Address remoteAddress) => _chosen.Associate(remoteAddress);

    public override Task<bool> Shutdown() => _chosen.Shutdown();

    public override Task<bool> ManagementCommand(object message) => _chosen.ManagementCommand(message);
}
