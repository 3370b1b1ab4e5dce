using Akka.Actor;
using Akka.Remote;

namespace AkkaRaft.Transport;

/// <summary>Builds the actor paths of nodes. They are the same in every process, so an address suffices.</summary>
internal static class NodePath
{
    public const string NodeName = "node";

    /// <summary>What precedes the group's name in a node's local path.</summary>
    public const string GroupPrefix = "/system/raft-";

    /// <summary>The actor that exchanges coalesced heartbeats. No <see cref="GroupName"/> can equal it.</summary>
    public const string HeartbeatsName = "akkaraft-pulses";

    /// <summary>The actor that lists the groups of its process.</summary>
    public const string DirectoryName = "akkaraft-groups";

    public static string GroupName(GroupId group) => $"raft-{group}";

    public static string Of(string protocol, string system, string address, GroupId group) =>
        $"{protocol}://{system}@{address}/system/{GroupName(group)}/{NodeName}";

    /// <summary><c>akka.tcp</c>, or <c>akka.tls.tcp</c> with TLS; peers have the same.</summary>
    public static string ProtocolOf(ActorSystem system) =>
        ((ExtendedActorSystem)system).Provider.DefaultAddress.Protocol;

    /// <summary>Closes the connection to another ActorSystem. Without its UID nothing is quarantined.</summary>
    public static void Reconnect(ExtendedActorSystem system, string address)
    {
        if (system.Provider is not IRemoteActorRefProvider remote) return;
        var colon = address.LastIndexOf(':');
        var port = int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture);
        remote.Quarantine(new Address(ProtocolOf(system), system.Name, address[..colon], port), null);
    }

    /// <summary>Resolves the remote actor without a UID, so that the reference survives its restart.</summary>
    public static ICanTell ResolveHeartbeats(ExtendedActorSystem system, string address) =>
        system.Provider.ResolveActorRef($"{ProtocolOf(system)}://{system.Name}@{address}/system/{HeartbeatsName}");

    /// <inheritdoc cref="ResolveHeartbeats" />
    public static ICanTell Resolve(ExtendedActorSystem system, string address, GroupId group)
    {
        PeerAddresses.Of(system).Add(address);
        return system.Provider.ResolveActorRef(Of(ProtocolOf(system), system.Name, address, group));
    }
}
