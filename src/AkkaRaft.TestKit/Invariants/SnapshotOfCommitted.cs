namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A snapshot has committed entries and their configuration (B57). It is taken at the machine's index, of durable
/// entries (B41), and installed only beyond the commit index and the machine (B54, B56) (Raft 7).
/// </summary>
internal sealed class SnapshotOfCommitted(CommittedLog committed) : ClusterInvariant
{
    readonly PerNode<Past> _past = new();
    Configuration? _initialMembers;

    public override string Name => "Snapshots Stand For What Is Committed";

    public override string Section => "Raft 7, thesis 5.1";

    public override void OnJoined(NodeView node, ClusterView cluster)
    {
        if (node.State is not { } state) return;
        _past[node].Reset(state);
        if (state.Snapshot is { } snapshot) Check(node, "starts from", snapshot.Meta, cluster);
        else _initialMembers ??= state.Configurations.CommittedAt(LogIndex.Zero);
    }

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        switch (effect)
        {
            case ApplyCommitted apply:
                _past[node].Given = apply.Entries[^1].Index;
                break;
            case TakeSnapshot take:
                CheckTaken(node, take.At, cluster);
                break;
            case RestoreMachine restore:
                CheckInstalled(node, restore.Snapshot, cluster);
                break;
            case SendSnapshotChunk send:
                Check(node, "sends", send.Message.Snapshot.Meta, cluster);
                break;
        }
    }

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        if (node.State is not { } state) return;
        committed.Follow(node);
        var past = _past[node];
        if (!ReferenceEquals(past.State, state)) past.Reset(state);
        if (state.Snapshot is { } snapshot && !ReferenceEquals(snapshot, past.Snapshot))
        {
            Check(node, "uses", snapshot.Meta, cluster);
            Holds(past.Snapshot is null || snapshot.Last.Index > past.Snapshot.Last.Index
                || (past.IsCorrupt && snapshot.Last == past.Snapshot.Last), cluster,
                $"{node} uses a snapshot of {snapshot.Last}, and used one of {past.Snapshot?.Last} before");
        }

        (past.Snapshot, past.Commit) = (state.Snapshot, state.CommitIndex);
        past.IsCorrupt = state.ReplaceSnapshotAt is not null;
    }

    public override void OnStored(NodeView node, ClusterView cluster)
    {
        var past = _past[node];
        if (past.Directory == node.Disk.Snapshots.DirectoryVersion) return;
        past.Directory = node.Disk.Snapshots.DirectoryVersion;
        foreach (var slot in node.Disk.Snapshots.Slots) Check(node, "has on its disk", slot.Snapshot.Meta, cluster);
    }

    void CheckTaken(NodeView node, SnapshotMeta at, ClusterView cluster)
    {
        Check(node, "takes", at, cluster);
        var state = node.State!;
        Holds(at.Last.Index <= state.CommitIndex && at.Last.Index == _past[node].Given, cluster,
            $"{node} takes a snapshot of {at.Last}, has given its machine {_past[node].Given} entries before that, "
            + $"and committed {state.CommitIndex}");
        Holds(at.Last.Index <= state.Log.Durable && node.Disk.Holds(at.Last), cluster,
            $"{node} takes a snapshot of {at.Last}, takes its log as durable up to {state.Log.Durable}, and its disk "
            + $"holds a log up to {node.Disk.Last}");
    }

    void CheckInstalled(NodeView node, StoredSnapshot snapshot, ClusterView cluster)
    {
        Check(node, "installs", snapshot.Meta, cluster);
        var past = _past[node];
        past.Given = snapshot.Last.Index;
        var state = node.State!;
        Holds(!ReferenceEquals(past.State, state) || snapshot.Last.Index > past.Commit, cluster,
            $"{node} installs a snapshot of {snapshot.Last}, and had committed up to {past.Commit} already");
        Holds(state.CommitIndex >= snapshot.Last.Index, cluster,
            $"{node} installs a snapshot of {snapshot.Last}, and takes entries as committed up to "
            + $"{state.CommitIndex} only");
    }

    void Check(NodeView node, string does, SnapshotMeta meta, ClusterView cluster)
    {
        foreach (var each in cluster.Nodes) committed.Follow(each);
        if (!committed.Has(meta.Last) || meta.Last == EntryId.Zero)
        {
            cluster.Report(Name, $"{node} {does} a snapshot of {meta.Last}, and what is committed "
                + $"{committed.Describe(meta.Last.Index)}");
            return;
        }

        var expected = committed.ChangeAt(meta.Last.Index)?.Configuration ?? _initialMembers;
        Holds(expected is null || meta.Configuration.Equals(expected), cluster,
            $"{node} {does} a snapshot of {meta.Last} with the voters {meta.Configuration}; those that were committed "
            + $"there are {expected}");
    }

    sealed class Past
    {
        public NodeState? State { get; private set; }

        public StoredSnapshot? Snapshot { get; set; }

        public LogIndex Commit { get; set; }

        /// <summary>The machine's index after all its requests.</summary>
        public LogIndex Given { get; set; }

        public bool IsCorrupt { get; set; }

        public long Directory { get; set; }

        public void Reset(NodeState state) =>
            (State, Snapshot, Commit, Given) = (state, state.Snapshot, state.CommitIndex, state.Applying);
    }
}
