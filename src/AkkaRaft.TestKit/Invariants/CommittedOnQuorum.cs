namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A leader commits with an entry of its own term on a majority of disks (Raft 5.3, 5.4.2). Each disk keeps it from
/// then on, in its log or a snapshot. If corruption takes it, the disk has a vote floor that covers it until it is
/// back: the node votes only for logs that reach that floor.
/// </summary>
internal sealed class CommittedOnQuorum(CommittedLog committed) : ClusterInvariant
{
    readonly PerNode<Past> _past = new();
    LogIndex _checked = committed.Last;

    public override string Name => "Committed Is Durable On A Quorum";

    public override string Section => "Raft 5.3, 5.4.2";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster) => Follow(node, cluster);

    public override void OnStep(NodeView node, ClusterView cluster) => Follow(node, cluster);

    public override void OnStored(NodeView node, ClusterView cluster)
    {
        var past = _past[node];
        var before = past.Held;
        if (node.Disk.Snapshots.DirectoryVersion != past.Directory)
        {
            // Which part of the log counts depends on the list of snapshots. One that the node does not know yet may
            // vanish with a failed write.
            past.Held = LogIndex.Zero;
            past.Directory = node.Disk.Snapshots.DirectoryVersion;
            before = LogIndex.Min(before,
                LogIndex.Max(node.Disk.LogBase.Index, node.State?.Snapshot?.Last.Index ?? LogIndex.Zero));
        }
        else if (before > LogIndex.Zero && node.Disk.FirstChanged <= before)
        {
            past.Held = node.Disk.FirstChanged.Previous;
        }

        Advance(node, past);
        // A floor is lowered or removed only when the node has all that it once had, or otherwise covers it.
        if (past.Owed <= past.Held) past.Owed = LogIndex.Zero;
        before = LogIndex.Max(before, past.Owed);
        if (past.Held >= before) return;
        if (node.Disk.HasFloorAbove(committed[before].Entry.Id))
        {
            past.Owed = before;
            return;
        }

        var lost = committed[past.Held.Next].Entry.Id;
        cluster.Report(Name, node.Disk.Find(past.Held.Next) is { } other && other.Id != lost
            ? $"the journal of {node} wrote entry {other.Id} over entry {lost}, which was committed and stored there"
            : $"the journal of {node} truncated entry {lost}, which was committed and stored there");
    }

    void Follow(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        if (_checked == committed.Last) return;

        var newest = committed[committed.Last];
        var first = _checked.Next;
        _checked = committed.Last;
        Holds(newest.Role == RaftRole.Leader, cluster,
            $"node {newest.By.Id} commits entry {newest.Entry.Id} in term {newest.In} before any leader has, and is a "
            + $"{newest.Role.ToString().ToLowerInvariant()}");
        Holds(newest.Role != RaftRole.Leader || newest.Entry.Term == newest.In, cluster,
            $"node {newest.By.Id}, leader of term {newest.In}, commits entry {newest.Entry.Id} by counting; only an "
            + $"entry of its own term may be (figure 8)");

        foreach (var each in cluster.Nodes) Advance(each, _past[each]);
        var holders = HoldersOf(committed.Last, cluster);
        if (newest.Lacking(holders) is { } lacking)
            cluster.Report(Name, $"node {newest.By.Id} commits entries {first} to {newest.Entry.Id}; the last one is "
                + $"on {lacking.Voters.Count(holders.Contains)} disks of {lacking.Voters.Length} voters");
    }

    // Log Matching checks the entries before.
    void Advance(NodeView node, Past past)
    {
        var disk = node.Disk;
        if (disk.Snapshot is { } snapshot && snapshot.Last.Index > past.Held && committed.Has(snapshot.Last))
            past.Held = snapshot.Last.Index;
        if (disk.IsLogVoid) return;
        var last = LogIndex.Min(committed.Last, disk.LogLast.Index);
        while (past.Held < last && disk.Find(past.Held.Next)?.Id == committed[past.Held.Next].Entry.Id)
            past.Held = past.Held.Next;
    }

    HashSet<NodeId> HoldersOf(LogIndex index, ClusterView cluster) =>
        cluster.IdsOf(node => _past[node].Held >= index || node.Disk.HasFloorAbove(committed[index].Entry.Id));

    sealed class Past
    {
        /// <summary>The last committed index that the disk holds.</summary>
        public LogIndex Held { get; set; }

        /// <summary>The last committed index that was on disk before corruption.</summary>
        public LogIndex Owed { get; set; }

        public long Directory { get; set; }
    }
}
