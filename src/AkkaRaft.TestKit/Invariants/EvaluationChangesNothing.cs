namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A leader's state after it has evaluated a batch of transactions is its state before. Otherwise queries and snapshots
/// would show writes that may never be committed.
/// </summary>
internal sealed class EvaluationChangesNothing : ClusterInvariant
{
    public override string Name => "Evaluation Changes Nothing";

    public override string Section => "not in the paper";

    public override void OnEvaluated(NodeView node, ReplicaImage before, ReplicaImage after, ClusterView cluster)
    {
        Holds(before.Rows == after.Rows, cluster, $"{node} has other rows after it has evaluated a batch than before");
        Holds(before.Sections == after.Sections, cluster,
            $"{node} has other sessions, timers, outbox messages or changes after it has evaluated a batch");
        Holds(before.Fingerprint == after.Fingerprint, cluster,
            $"the fingerprint of {node} was {before.Fingerprint} before it evaluated a batch, and is "
            + $"{after.Fingerprint} after it. A handler has changed a field, which no other node gets. Keep "
            + $"that state in a table or a cell");
    }
}

/// <summary>Hashes of a replica's tables and of the library's own state, and the user's fingerprint.</summary>
internal readonly record struct ReplicaImage(ulong Rows, ulong Sections, string? Fingerprint)
{
    public LogIndex Applied { get; init; }
}
