namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// With auto-join, only one bootstrap ever commits an entry, and no storage that was removed is added again by its own
/// request.
/// </summary>
internal sealed class OneCluster : ClusterInvariant
{
    readonly HashSet<StorageId> _everMembers = [];

    (LogIndex Index, Configuration Configuration) _last = (LogIndex.Zero, Configuration.Empty);

    public override string Name => "One Cluster";

    public override string Section => "docs/deployment.md";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        if (node.State is not { } state || state.CommitIndex == LogIndex.Zero) return;
        var (mark, before) = (state.Configuration.RecoveryEpoch, _last.Configuration);
        if (mark == 0 || Configuration.IsRecovery(mark)) return;
        Holds(before.RecoveryEpoch == 0 || before.RecoveryEpoch == mark, cluster,
            $"{node} has committed entries of bootstrap {mark:x}, after others of bootstrap {before.RecoveryEpoch:x}");

        var now = state.Configurations.CommittedWithIndex(state.CommitIndex);
        if (now.Index <= _last.Index || now.Configuration.Members.IsEmpty) return;
        _last = now;
        foreach (var member in now.Configuration.Members)
        {
            // An operator adds a node without its storage.
            if (member.Storage is { } storage)
                Holds(_everMembers.Add(storage) || before.Find(member.Id) is not null, cluster,
                    $"{node} has committed a configuration that adds the removed storage {storage} again");
        }
    }
}
