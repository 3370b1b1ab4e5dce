using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>
/// Nodes at the client's addresses that will not serve it: those of another cluster, as after a restore, and those with
/// which a handshake is refused.
/// </summary>
internal sealed class ForeignNodes(AccessControl? access)
{
    // By NodeId, or by NodeAddress if no message reaches the node.
    readonly Dictionary<object, TimeSpan> _seenAt = [];
    string? _detail;

    public void OnReply(LeaderReply reply, TimeSpan now) =>
        (_seenAt[reply.From], _detail) = (now, ClientErrors.Quoted(reply.From, reply.WhyNone ?? ""));

    /// <summary>Records a foreign ActorSystem name, which the akkaraft tool derives from the cluster id.</summary>
    public void OnOtherSystem(NodeAddress address, string system, TimeSpan now) =>
        (_seenAt[address], _detail) = (now, $"The ActorSystem at {address} is named \"{QuotedError.Short(system)}\".");

    /// <summary>
    /// Adds to an error the foreign nodes seen since an operation began. Only a majority means that the cluster is
    /// gone: another cluster may have taken over the address of a single node that is down.
    /// </summary>
    public NotLeaderException Explain(NotLeaderException error, TimeSpan since, int members) =>
        _seenAt.Values.Count(at => at >= since) is > 0 and var count
            ? new NotLeaderException($"{error.Message} Another cluster answers at {count} of its addresses. {_detail}",
                error.Leader) { IsOtherCluster = 2 * count > members }
        : access?.RecentRefusal is { } refusal
            ? new NotLeaderException($"{error.Message} The last handshake with {refusal.At.Host}:{refusal.At.Port} "
                + $"was refused, which a retry does not change: {refusal.Why}", error.Leader)
        : error;
}
