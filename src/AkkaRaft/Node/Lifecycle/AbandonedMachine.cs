using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>A replaced state machine that cannot stop yet, because a query handler has not returned.</summary>
/// <param name="Actor">Its actor, which terminates when the handler returns.</param>
/// <param name="Query">The type of that query.</param>
internal sealed record AbandonedMachine(IActorRef Actor, object? Query)
{
    /// <summary>What the node's status reports meanwhile.</summary>
    public string Problem =>
        $"it serves with a new state machine, because the handler of query {Query} has not returned. It fails such "
        + "queries, and the old machine still holds a thread and its memory. Fix that code, and restart the process "
        + "once the other nodes are healthy.";

    /// <summary>A periodic job would block the new machine with its next run, and that cannot be replaced.</summary>
    /// <returns>Null if the query may run.</returns>
    public string? WhyRefused(object query, NodeId node) => !query.GetType().Equals(Query) ? null
        : $"The query {Query} was not run, because an earlier one has blocked all nodes, and has still not returned "
        + $"on node {node}. Nothing was changed. Fix its handler, and restart the nodes.";
}
