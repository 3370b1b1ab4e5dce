using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A machine has the same state after entries as after a snapshot of them (Raft 7, B58). Compares
/// fingerprints: equal states may have different bytes.
/// </summary>
internal sealed class SnapshotEqualsLog : ClusterInvariant
{
    readonly Dictionary<(LogIndex, ulong Contracts), (NodeView Node, string State)> _first = [];

    public override string Name => "Snapshot Equals Log";

    public override string Section => "Raft 7, thesis 5.1";

    public override void OnState(NodeView node, LogIndex index, Fingerprint fingerprint, ClusterView cluster)
    {
        var (state, contracts) = fingerprint;
        if (_first.TryAdd((index, contracts), (node, state))) return;
        var (other, expected) = _first[(index, contracts)];
        Holds(state == expected, cluster,
            $"the state of {node} at index {index} is {Short(state)}; that of node {other.Id} there was "
            + $"{Short(expected)}");
    }

    static string Short(string state) =>
        state.Length <= 200 ? $"\"{state}\"" : $"\"{state[..200]}...\", {state.Length} characters";
}
