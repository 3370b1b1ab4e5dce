namespace AkkaRaft.Client;

/// <summary>Nodes of another cluster that answer at the addresses of the client's own, as after a restore.</summary>
internal sealed class ForeignNodes
{
    // By NodeId, or by NodeAddress where no message reaches the node.
    readonly Dictionary<object, TimeSpan> _heard = [];
    string? _said;

    public void Hear(LeaderReply reply, TimeSpan now) =>
        (_heard[reply.From], _said) = (now, ClientErrors.Quoted(reply.From, reply.WhyNone ?? ""));

    /// <summary>The tool names a node's ActorSystem after its cluster, so a restore changes that name too.</summary>
    public void Meet(NodeAddress address, string system, TimeSpan now) =>
        (_heard[address], _said) = (now, $"The ActorSystem at {address} is named \"{QuotedError.Short(system)}\".");

    /// <summary>
    /// Adds what was heard since an operation began. Only a majority means that the cluster is gone: another one may
    /// have got the address of a single node that is down.
    /// </summary>
    public NotLeaderException Explain(NotLeaderException error, TimeSpan since, int members) =>
        _heard.Values.Count(at => at >= since) is > 0 and var count
            ? new NotLeaderException($"{error.Message} Another cluster answers at {count} of its addresses. {_said}",
                error.Leader) { IsOtherCluster = 2 * count > members }
            : error;
}
