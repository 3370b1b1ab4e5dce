using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Client to a node that keeps read sets for it, each second. The <see cref="WatchNotice"/> that answers it runs no
/// query. It only shows that the node is alive, and that no notice was lost.
/// </summary>
internal sealed record WatchCheck(ClusterId Cluster, GroupId Group) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) => WatchNotice.OfNone(from);
}

/// <summary>Node to client: the answers to these watched queries may be outdated, so ask them again.</summary>
/// <param name="From">The node.</param>
/// <param name="Stamp">
/// Counts the node's notices to this client that name a query, from a random start. Each confirmation of a read set
/// carries it too. A client that finds another number than it expects asks all its queries again.
/// </param>
/// <param name="RequestIds">The queries, whose read sets the node has now forgotten.</param>
internal sealed record WatchNotice(NodeId From, long Stamp, IReadOnlyList<long> RequestIds) : INodeReply
{
    /// <summary>Says that the node keeps no read set for the client.</summary>
    public static WatchNotice OfNone(NodeId from) => new(from, Stamp: 0, []);
}

/// <summary>Timing that watching clients and the nodes must agree on.</summary>
internal static class WatchProtocol
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>After this long without a stamp, a client asks again. Its node may have lost power.</summary>
    public static readonly TimeSpan NodeSilence = 3 * CheckInterval;

    /// <summary>After this long without a check, a node forgets the client's read sets.</summary>
    public static readonly TimeSpan ClientSilence = 10 * CheckInterval;

    /// <summary>About how often a query runs without a notice, because its answer may depend on the clock.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromSeconds(30);

    /// <summary>An older read set belongs to a call that its client has given up.</summary>
    public static readonly TimeSpan OldestReadSet = 4 * Renewal;
}
