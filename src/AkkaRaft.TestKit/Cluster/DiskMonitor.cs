using AkkaRaft.Journals;
using AkkaRaft.Storage;
using SimulatedFolder = AkkaRaft.TestKit.Storage.SimulatedFolder;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Copies each durable change of a node's disk to its <c>DiskView</c>, and checks the invariants.</summary>
internal sealed class DiskMonitor(SimulatedWorld world, SimulatedNode node)
{
    /// <summary>
    /// Ends the persistence id of the directory, the row that lists a node's snapshots. The chunks of a slot (a place
    /// for one snapshot) append a slash and its number.
    /// </summary>
    const string DirectorySuffix = "/snapshots";

    public void Attach()
    {
        node.Disk.EventStored = (_, number, stored) => OnStored(number, (JournalEvent)stored);
        node.Disk.EventsDeleted = OnDeleted;
        node.Disk.SnapshotStored = OnSnapshotStored;
        node.Disk.SnapshotDeleted = OnSnapshotDeleted;
        node.Disk.FileChanged = OnFileChanged;
    }

    void OnStored(long number, JournalEvent stored)
    {
        var disk = node.View.Disk;
        switch (stored)
        {
            case LogStarted:
                disk.Begin(number);
                break;
            case LogRestarted restarted:
                if (disk.Log.Count > 0) world.Counters.Truncations++;
                disk.Restart(restarted.Base, number);
                break;
            case LogCompacted compacted:
                disk.Compact(compacted.UpTo, number);
                break;
            case TermChanged change:
                OnAttemptsStored(change.Attempts ?? []);
                disk.Store(change.Term, change.VotedFor);
                (disk.Basis, disk.Floor) = (change.Basis, change.Floor);
                CheckInvariants();
                disk.SecondCopy = null;
                return;
            case EntriesAppended appended:
                if (appended.Previous.Index < disk.LogLast.Index) world.Counters.Truncations++;
                disk.Store(appended.Previous, appended.Entries, number);
                break;
            default:
                return;
        }

        CheckInvariants();
    }

    void OnFileChanged(SimulatedFolder folder, string name)
    {
        var (data, snapshots) = (node.Disk.Data, node.View.Disk.Snapshots);
        if (folder != data.Snapshots(world.GroupId)) return;
        if (name != SnapshotNames.Directory) snapshots.FileDeleted();
        else snapshots.Replace(SnapshotNames.ReadDirectory(folder)!, slot => data.WhyNotIntact(world.GroupId, slot));
        CheckInvariants();
    }

    void OnDeleted(string persistenceId, long upTo)
    {
        if (persistenceId != PersistenceIds.Of(JournalKind.Log, world.Settings.ClusterId, world.GroupId,
            node.Id)) return;
        node.View.Disk.Delete(upTo);
        CheckInvariants();
    }

    void OnSnapshotStored(string persistenceId, long number, object stored)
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

        CheckInvariants();
    }

    void OnSnapshotDeleted(string persistenceId, long number)
    {
        if (SlotOf(persistenceId) is { } slot) node.View.Disk.Snapshots.DeleteChunk(slot, number);
        else if (persistenceId == node.SnapshotsId) node.View.Disk.Snapshots.DeleteDirectory(number);
        else return;
        CheckInvariants();
    }

    static int? SlotOf(string persistenceId)
    {
        var end = persistenceId.LastIndexOf('/');
        return end >= 0 && persistenceId[..end].EndsWith(DirectorySuffix, StringComparison.Ordinal)
            && int.TryParse(persistenceId[(end + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var slot)
            ? slot
            : null;
    }

    void OnAttemptsStored(IReadOnlyList<Configuration> attempts)
    {
        var isNew = attempts.Count > node.Attempts.Count;
        node.Attempts = attempts;
        if (isNew && node.Number == 1) world.Counters.Bootstraps++;
        if (isNew) world.BootstrapAccepted?.Invoke();
    }

    void CheckInvariants()
    {
        foreach (var invariant in node.History.Invariants) invariant.OnStored(node.View, node.History.View);
    }
}
