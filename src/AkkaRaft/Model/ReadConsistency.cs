namespace AkkaRaft;

/// <summary>How current a query's answer must be.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// The answer has every command that was acknowledged before the query was sent. A new heartbeat round shows that
    /// the leader still leads (thesis 6.4). Another node asks the leader, and answers when it has applied as much.
    /// </summary>
    Linearizable,

    /// <summary>
    /// As <see cref="Linearizable"/>, but quicker: a leader with a lease asks no majority (thesis 6.4.1). True only
    /// while the nodes' clocks keep what <c>akka.raft.lease-reads</c> assumes. That setting is off by default, and
    /// then, or without a lease, the query is <see cref="Linearizable"/>.
    /// </summary>
    Lease,

    /// <summary>
    /// The answer is what one node has applied. It may lack commands that were acknowledged long ago; see
    /// <see cref="ReadOptions.MinIndex"/> and <see cref="ReadOptions.MaxStaleness"/>. The node asks the leader
    /// only if it cannot meet these bounds yet.
    /// </summary>
    Local,
}
