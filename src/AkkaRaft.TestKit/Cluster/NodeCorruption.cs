using AkkaRaft.Storage;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// Corrupts the files of one disk, within the limits that docs/troubleshooting.md states: beyond them a node may
/// refuse to start, or lose a write, and no run could tell a bug from bad luck.
/// </summary>
internal sealed class NodeCorruption(SimulatedNode node, GroupId group, SimulationRandom random)
{
    readonly HashSet<NodeFile> _corrupted = [];

    public bool HasHappened => _corrupted.Count > 0;

    public bool HasCorruptLog => _corrupted.Contains(NodeFile.Log);

    SimulatedDataFolder Data => node.Disk.Data;

    /// <summary>Corrupts a file if the limits allow it. Returns where; null if nothing was done.</summary>
    public string? Try(NodeFile what, Corruption how, int position)
    {
        if (node.View.Disk.Basis is not { IsOnlyVoter: false } || !IsWithinLimits(what, how)) return null;
        if (what == NodeFile.Snapshot && TryTables(how, position) is { } row) return row;
        var (folder, blocks) = BlocksOf(what);
        if (blocks.Count == 0) return null;
        var (name, block) = blocks[^(1 + (position % blocks.Count))];
        // What is corrupt before it is synced was never stored.
        if (!folder.Find(name)!.IsDurable) return null;
        Do(folder, name, block, how);
        return $"block {block} of {folder.Path}/{name}";
    }

    /// <summary>Corrupts a block even beyond the limits.</summary>
    public void Do(SimulatedFolder folder, string name, int block, Corruption how)
    {
        Data.Corrupt(folder, name, block, how, random);
        _corrupted.Add(folder == Data.Log ? NodeFile.Log : name switch
        {
            VoteFile.FileName => NodeFile.Vote,
            WalMarker.FileName => NodeFile.LogGroup,
            SnapshotNames.Directory => NodeFile.SnapshotDirectory,
            _ => NodeFile.Snapshot,
        });
        if (name == SnapshotNames.Directory && how == Corruption.Deletion)
            node.View.Disk.Snapshots.IsDirectoryLost = true;
    }

    /// <summary>Corrupts a row of the newest snapshot; null unless that is in a file of tables.</summary>
    public string? TryTables(Corruption how, int position)
    {
        if (SnapshotDirectory.NewestOf(node.View.Disk.Snapshots.Slots)?.Tables is not { File: var number }) return null;
        var (folder, name) = (Data.Snapshots(group), SnapshotNames.OfTables(number));
        folder.FindRows(name)?.Corrupt(position, how);
        if (how == Corruption.Deletion)
        {
            folder.Lose(name);
            Data.Lost.Add(name);
        }

        _corrupted.Add(NodeFile.Snapshot);
        return $"a row of {folder.Path}/{name}";
    }

    public void Forget() => _corrupted.Clear();

    bool IsWithinLimits(NodeFile what, Corruption how)
    {
        // These leave what a crash during a write leaves, unless later bytes prove that the write was complete.
        var erases = how is Corruption.Zeros or Corruption.Truncation or Corruption.Deletion;
        if (erases && node.Host is not null) return false;
        return what switch
        {
            NodeFile.Vote => !HasCorruptLog && !_corrupted.Contains(NodeFile.LogGroup),
            NodeFile.LogGroup => HasVoteFile,
            NodeFile.Log => HasVoteFile && (!erases || (!HasCorruptLog && IsLogClosed())),
            NodeFile.SnapshotDirectory => how != Corruption.Deletion || !node.View.Disk.IsLogVoid,
            _ => true,
        };
    }

    bool HasVoteFile => Data.Group(group).Find(VoteFile.FileName) is { IsCorrupt: false };

    bool IsLogClosed()
    {
        if (BlocksOf(NodeFile.Log).Blocks is not [.., var (name, block)]) return false;
        var last = Data.Log.Find(name)!.Bytes[(block * SegmentLayout.Block)..];
        return SegmentWitness.In(Data.Log) is [.., var witness] && SegmentLayout.NameOf(witness.Segment) == name
            && WalBatch.ReadHead(last) is not null && WalRecord.TryRead(last[WalBatch.HeadBytes..], out var first)
            && BatchNote.Of(first) is { IsClosing: true };
    }

    /// <summary>The blocks in use, oldest first.</summary>
    (SimulatedFolder Folder, List<(string Name, int Block)> Blocks) BlocksOf(NodeFile what)
    {
        var snapshots = node.View.Disk.Snapshots;
        var folder = what switch
        {
            NodeFile.Log => Data.Log,
            NodeFile.Vote or NodeFile.LogGroup => Data.Group(group),
            _ => Data.Snapshots(group),
        };
        var names = what switch
        {
            NodeFile.Log => folder.List().Where(name => SegmentLayout.NumberOf(name) is not null),
            NodeFile.Snapshot => snapshots.Slots.Where(slot => slot.Snapshot == snapshots.Newest)
                .Select(slot => SnapshotNames.OfSlot(slot.Number)),
            NodeFile.SnapshotDirectory => [SnapshotNames.Directory],
            NodeFile.Vote => [VoteFile.FileName],
            _ => [WalMarker.FileName],
        };
        return (folder, [.. names.SelectMany(name => Enumerable.Range(0, UsedBlocks(name)).Select(at => (name, at)))]);

        // A segment with only its head is not in use yet.
        int UsedBlocks(string name) => folder.Find(name) is not { } file ? 0
            : SegmentLayout.Blocks(file.Bytes.LastIndexOfAnyExcept((byte)0) + 1) / SegmentLayout.Block is var used
            && (used > 1 || what != NodeFile.Log) ? used : 0;
    }
}
