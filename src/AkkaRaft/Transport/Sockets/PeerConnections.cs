using System.Collections.Concurrent;
using Akka.Actor;

namespace AkkaRaft.Transport;

/// <summary>The open connections of an ActorSystem, by the address that each peer's handshake has named.</summary>
internal sealed class PeerConnections : ExtensionIdProvider<PeerConnections>, IExtension
{
    readonly ConcurrentDictionary<SocketHandle, string> _open = new(ReferenceEqualityComparer.Instance);

    public static PeerConnections Of(ActorSystem system) => system.WithExtension<PeerConnections, PeerConnections>();

    public override PeerConnections CreateExtension(ExtendedActorSystem system) => new();

    /// <summary>Lists the connection until it closes.</summary>
    public void Add(SocketHandle handle, string address)
    {
        _open[handle] = address;
        _ = handle.Closed.Task.ContinueWith(closed => _open.TryRemove(handle, out _), TaskScheduler.Default);
    }

    /// <summary>The bytes that the connections with a peer have carried in both directions.</summary>
    /// <returns>Null while bytes wait to be sent, and if there is no connection, as with another transport.</returns>
    public long? TrafficWith(string address)
    {
        var traffic = _open.Where(one => address.Equals(one.Value, StringComparison.OrdinalIgnoreCase))
            .Select(one => one.Key.Traffic).ToList();
        return traffic.Count == 0 || traffic.Contains(null) ? null : traffic.Sum();
    }
}
