namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// With auto-join (empty nodes form and join the cluster by themselves), only one first configuration ever commits an
/// entry, and no storage id (a disk's random id) that was removed is added again by its own request.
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
        var (epoch, before) = (state.Configuration.RecoveryEpoch, _last.Configuration);
        if (epoch == 0 || Configuration.IsRecovery(epoch)) return;
        Holds(before.RecoveryEpoch == 0 || before.RecoveryEpoch == epoch, cluster,
            $"{node} has committed entries of bootstrap {epoch:x}, after others of bootstrap {before.RecoveryEpoch:x}");

        var now = state.Configurations.CommittedWithIndex(state.CommitIndex);
        if (now.Index <= _last.Index || now.Configuration.Members.IsEmpty) return;
        _last = now;
        foreach (var member in now.Configuration.Members)
        {
            // An operator adds a node without its storage id.
            if (member.Storage is { } storage)
                Holds(_everMembers.Add(storage) || before.Find(member.Id) is not null, cluster,
                    $"{node} has committed a configuration that adds the removed storage {storage} again");
        }
    }
}
