namespace AkkaRaft.Node;

/// <summary>Why a node leaves a request to another node, or to a later moment. Nothing was done.</summary>
internal enum Redirection
{
    /// <summary>It does not lead, or is handing over.</summary>
    NotLeading,

    /// <summary>It has heard no leader that could confirm a read.</summary>
    NoLeader,

    SuspectState,

    Stalled,

    Standby,

    /// <summary>It is in standby, and still leads because no other node can serve.</summary>
    AllInStandby,

    /// <summary>The leadership is moving to a build that may be able to do the work.</summary>
    OtherBuild,

    /// <summary>Its build cannot read a row that the query needs, and the client may ask any node.</summary>
    UnreadableRow,

    /// <summary>Its state is older than the query allows.</summary>
    Lagging,

    /// <summary>The command must wait for its predecessor, and the log's format cannot say that.</summary>
    NoOrder,

    /// <summary>The replica in the caller's process could not answer in time, so the leader gets the query.</summary>
    SlowReplica,
}

/// <summary>Maps each <see cref="Redirection"/> to the wire, which only says what the client should do next.</summary>
internal static class Redirections
{
    public static ClientOutcome ToOutcome(this Redirection reason) => reason switch
    {
        // The client tries the next node.
        Redirection.UnreadableRow or Redirection.Lagging => ClientOutcome.TooStale,
        // The client reports that a deployment holds the request up.
        Redirection.AllInStandby => ClientOutcome.NotAgreed,
        // The client looks for the leader, and sends the request there.
        _ => ClientOutcome.NotLeader,
    };
}
