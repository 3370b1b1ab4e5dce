using AkkaRaft.Journals;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Cluster;
using SimulatedFolder = AkkaRaft.TestKit.Storage.SimulatedFolder;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    /// <summary>The end of the directory's persistence id. A slot's chunks append a slash and its number.</summary>
    const string Directories = "/snapshots";

    // Indexes of all nodes' snapshots, also future ones.
    readonly HashSet<LogIndex> _snapshotPlaces = [];

    /// <summary>
    /// Flips a bit of the newest snapshot on a node's disk. A running node that finds it takes a new one. A starting
    /// node repairs itself from its peers if it can, and else stops. <see cref="EndFaults"/> does not repair it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="chunk">Number of the stored chunk, from 1.</param>
    /// <exception cref="InvalidOperationException">The disk has no such snapshot or chunk.</exception>
    public void DamageSnapshot(int node, int chunk = 1)
    {
        RequireUsable();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(chunk);
        var damaged = NodeAt(node);
        var rows = damaged.View.Disk.Snapshots;
        foreach (var slot in rows.Slots)
        {
            if (slot.Snapshot != rows.Newest || !TryDamage(damaged, slot, chunk)) continue;
            damaged.IsDamaged = true;
            _trace.Note(Now, $"n{node}", $"chunk {chunk} of its snapshot of {slot.Snapshot.Last} is damaged on disk");
            return;
        }

        throw new InvalidOperationException(
            $"Nothing was corrupted: the disk of node {node} has "
            + (rows.Newest is { } newest ? $"a snapshot of {newest.Last} without a chunk {chunk}." : "no snapshot."));
    }

    /// <summary>
    /// The next time that the node's state machine restores a snapshot while it arrives, storing it hangs until the
    /// leader has begun to resend it, and then fails.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void FailInstall(int node) => NodeAt(node).FailsInstall = HasDataFolders;

    internal void OnInstallToFail(SimulatedNode node)
    {
        var folder = node.Disk.Data.Snapshots(GroupId);
        var silence = 3 * _settings.ElectionTimeoutMax;
        // After the sync of the last chunk the store replaces its directory, and no longer abandons the transfer.
        folder.Synced = _ =>
        {
            if (node.FailsInstall) folder.BeforeFailingReplace = Hang;
            node.FailsInstall = false;
            folder.Synced = _ => { };
        };

        void Hang()
        {
            node.Disk.Delay(folder, 2 * silence);
            StallLinks(node.Number, silence, LinkDirection.To);
        }
    }

    bool TryDamage(SimulatedNode node, SnapshotSlot slot, int chunk)
    {
        if (!HasDataFolders) return node.Disk.Contents.Damage(ChunksId(node, slot.Number), chunk);
        if (slot.Tables is not null) return node.Corruption.TryTables(Corruption.FlippedBit, chunk - 1) is not null;
        var offset = (chunk - 1L) * _settings.SnapshotStoreChunkBytes;
        if (offset >= slot.Snapshot.Length) return false;
        node.Disk.Data.Snapshots(GroupId).Find(SnapshotNames.OfSlot(slot.Number))
            ?.Flip(new SnapshotBlocks(slot.ChunkBytes).PlaceOf(offset));
        return true;
    }

    void OnFileChanged(SimulatedNode node, SimulatedFolder folder, string name)
    {
        var (data, snapshots) = (node.Disk.Data, node.View.Disk.Snapshots);
        if (folder != data.Snapshots(GroupId)) return;
        if (name != SnapshotNames.Directory) snapshots.FileDeleted();
        else snapshots.Replace(SnapshotNames.ReadDirectory(folder)!, slot => data.WhyNotWhole(GroupId, slot));
        TellStored(node);
    }

    internal void OnInput(Input input)
    {
        if (input is SnapshotStored) _counters.SnapshotsTaken++;
    }

    internal void OnQuiesced() => _counters.Rests++;

    internal void OnRestored(SimulatedNode node, EntryId last)
    {
        _history.View.Now = Now;
        foreach (var invariant in node.History.Invariants) invariant.OnRestored(node.View, last, node.History.View);
        _snapshotPlaces.Add(last.Index);
        Look(node);
    }

    void CountSnapshots(Effect effect)
    {
        switch (effect)
        {
            case SendSnapshotChunk { Length: > 0 }:
                _counters.SnapshotChunks++;
                break;
            case RestoreMachine:
                _counters.SnapshotsInstalled++;
                break;
            case CompactLog:
                _counters.Compactions++;
                break;
            case Send { Message: InstallSnapshotReply { Outcome: InstallOutcome.Gap } }:
                _counters.SnapshotGaps++;
                break;
        }
    }

    /// <summary>Compares all nodes' states at a snapshot's index, now or when they reach it.</summary>
    void LookWhereSnapshotStands(LogIndex index)
    {
        if (!_snapshotPlaces.Add(index)) return;
        // A machine that is restoring has no state.
        foreach (var node in _nodes.Where(node => node.View.State is { IsMachineTaken: false })) Look(node);
    }

    internal void Look(SimulatedNode node)
    {
        if (node.Host is null || node.Failure.Pending is not null || !_snapshotPlaces.Contains(node.AppliedUpTo)
            || Fingerprints.Of(node, _options) is not { } state) return;
        foreach (var invariant in node.History.Invariants)
            invariant.OnState(node.View, node.AppliedUpTo, state, node.History.View);
    }

    void OnDeleted(SimulatedNode node, string persistenceId, long upTo)
    {
        if (persistenceId != NodeJournal.PersistenceIdOf(JournalKind.Log, _settings.ClusterId, _settings.GroupId,
            node.Id)) return;
        node.View.Disk.Delete(upTo);
        TellStored(node);
    }

    void OnSnapshotStored(SimulatedNode node, string persistenceId, long number, object stored)
    {
        switch (stored)
        {
            case SnapshotDirectory directory:
                node.SnapshotsId = persistenceId;
                node.View.Disk.Snapshots.Store(number, directory);
                break;
            case StoredRow chunk when SlotOf(persistenceId) is { } slot:
                node.View.Disk.Snapshots.Store(slot, number, chunk);
                break;
            default:
                return;
        }

        TellStored(node);
    }

    void OnSnapshotDeleted(SimulatedNode node, string persistenceId, long number)
    {
        if (SlotOf(persistenceId) is { } slot) node.View.Disk.Snapshots.DeleteChunk(slot, number);
        else if (persistenceId == node.SnapshotsId) node.View.Disk.Snapshots.DeleteDirectory(number);
        else return;
        TellStored(node);
    }

    static int? SlotOf(string persistenceId)
    {
        var end = persistenceId.LastIndexOf('/');
        return end >= 0 && persistenceId[..end].EndsWith(Directories, StringComparison.Ordinal)
            && int.TryParse(persistenceId[(end + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var slot)
            ? slot
            : null;
    }

    static string ChunksId(SimulatedNode node, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"{node.SnapshotsId}/{slot}");
}
