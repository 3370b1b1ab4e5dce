using System.Runtime.Serialization;
using AkkaRaft.Node;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// Verifies a stopped node's data without writing, and asks <see cref="RepairPlan" /> what a start would do.
/// </summary>
internal sealed class StoredDataCheck(DataFolder data, WalScan wal, ulong number, GroupId group)
{
    readonly StoredNode _node = new(wal, number, group);
    readonly List<string> _corruption = [];

    /// <summary>What <see cref="Run" /> has found.</summary>
    public IReadOnlyList<string> Corruption => _corruption;

    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="SerializationException">A newer release wrote the data.</exception>
    public RaftCheckOutcome Run()
    {
        var files = data.Group(group);
        var marker = VerifyMarker(files);
        // The SQLite file is still authoritative, and an interrupted migration starts again.
        if (marker?.State == WalMarkerState.Moving) return RaftCheckOutcome.Intact;
        var (term, hasVoteFile) = ReadTerm(files);
        var log = _node.ReadLog();
        var (snapshot, unreadable) = VerifySnapshot(new DiskFolder(data.SnapshotsOf(group)));
        var isWalIntact = wal.Contents.Groups.ContainsKey(number)
            && wal.Contents.Streams.All(stream => stream.Group != number || stream.Corruption is null);
        var hasPeers = term.Basis is { IsOnlyVoter: false };
        var plan = term.Identity is null ? null : RepairPlan.Of(term, log, snapshot, unreadable, null);
        if (plan?.Fault is { } fault && log.Fault is null && unreadable is null) _corruption.Add($"{fault}");
        if (hasPeers && term.Floor is { } floor)
            _corruption.Add($"a repair is in progress: it may have acknowledged {floor}");

        if (isWalIntact && _corruption.Count == 0) return RaftCheckOutcome.Intact;
        if (marker is null || !(isWalIntact || hasVoteFile) || (wal.LostEnd is not null && !hasPeers))
            return RaftCheckOutcome.NeedsReplacement;
        if (plan is not null && term.Basis is null) return RaftCheckOutcome.NeedsReplacement;
        if (plan is not { NeedsPeers: true } && !(hasPeers && term.Floor is not null))
            return RaftCheckOutcome.RepairsLocally;
        return hasPeers ? RaftCheckOutcome.RepairsFromPeers
            : plan?.Log?.Last == EntryId.Zero ? RaftCheckOutcome.NeedsReplacement
            : RaftCheckOutcome.NeedsRecovery;
    }

    /// <summary>Checks the file that links the node to its data in the WAL; null if that link is lost.</summary>
    WalMarker? VerifyMarker(IDiskFolder files)
    {
        var path = Path.Combine(files.Path, WalMarker.FileName);
        try
        {
            var marker = WalMarker.Read(files);
            var fault = marker is null ? $"{path} is gone"
                : marker.Number != number ? $"{path} refers to data other than that in the write-ahead log"
                : marker.Fault;
            if (fault is not null) _corruption.Add(fault);
            return marker?.Number == number ? marker : null;
        }
        catch (RaftStorageException unreadable)
        {
            if (unreadable.InnerException is UnauthorizedAccessException denied) throw denied;
            _corruption.Add($"{path} is corrupt");
            return null;
        }
    }

    (TermJournalRecovered Term, bool HasVoteFile) ReadTerm(IDiskFolder files)
    {
        var path = Path.Combine(files.Path, VoteFile.FileName);
        (VoteCopy? Copy, bool IsCorrupt) file;
        try
        {
            file = (VoteFile.Read(files), false);
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or ReadErrorException)
        {
            file = (null, true);
        }

        var term = _node.ReadTerm(file.Copy, path);
        if (file.IsCorrupt) _corruption.Add($"{path} is corrupt");
        else if (file.Copy is null && term.Basis is not null) _corruption.Add($"{path} is gone");
        // A start decides from the file alone whether a corrupt WAL may be repaired (WalStore).
        return (term with { Basis = file.Copy?.State.Basis ?? term.Basis }, file.Copy is not null);
    }

    // Verifies only the newest snapshot: a start deletes the others.
    (StoredSnapshot? Snapshot, SnapshotUnreadable? Unreadable) VerifySnapshot(IDiskFolder folder)
    {
        var directory = new SlotDirectory();
        try
        {
            directory.Recover(SnapshotNames.ReadDirectory(folder));
            if (StoredNode.Newest(folder, directory.Newest) is not { } slot) return (null, null);
            _ = StoredNode.Pieces(folder, slot).Count();
            return (slot.Snapshot, null);
        }
        catch (Exception failure) when (failure is InvalidDataException or ReadErrorException or FileNotFoundException)
        {
            var snapshot = directory.Newest?.Snapshot;
            var what = snapshot is null ? "the directory of snapshots" : $"the snapshot up to entry {snapshot.Last}";
            _corruption.Add($"{what} is corrupt: {failure.Message.TrimEnd('.')}");
            return (snapshot, new SnapshotUnreadable(what, failure, snapshot));
        }
    }
}
