using System.Runtime.Serialization;
using AkkaRaft.Node;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// Verifies the data of one stopped node without writing anything, and asks <see cref="RepairPlan"/> what a start would
/// make of it.
/// </summary>
internal sealed class StoredDataCheck(DataFolder data, LogScan wal, ulong number, GroupId group)
{
    readonly StoredNode _node = new(wal, number, group);
    readonly List<string> _corruption = [];

    /// <summary>Of <see cref="Run"/>.</summary>
    public IReadOnlyList<string> Corruption => _corruption;

    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="SerializationException">A newer release wrote the data.</exception>
    public RaftCheckOutcome Run()
    {
        var files = data.Group(group);
        var mark = VerifyMark(files);
        // The data still counts in SQLite, and an interrupted move begins again.
        if (mark?.State == LogMarkerState.Moving) return RaftCheckOutcome.Intact;
        var (term, hasVoteFile) = ReadTerm(files);
        var log = _node.ReadLog();
        var (snapshot, unreadable) = VerifySnapshot(new DiskFolder(data.SnapshotsOf(group)));
        var isWalIntact = wal.Contents.Groups.ContainsKey(number)
            && wal.Contents.Streams.All(stream => stream.Group != number || stream.Damage is null);
        var hasPeers = term.Basis is { IsOnlyVoter: false };
        var plan = term.Identity is null ? null : RepairPlan.Of(term, log, snapshot, unreadable, null);
        if (plan?.Fault is { } fault && log.Fault is null && unreadable is null) _corruption.Add($"{fault}");
        if (hasPeers && term.Floor is { } floor)
            _corruption.Add($"a repair is in progress: it may have acknowledged {floor}");

        if (isWalIntact && _corruption.Count == 0) return RaftCheckOutcome.Intact;
        if (mark is null || !(isWalIntact || hasVoteFile) || (wal.LostEnd is not null && !hasPeers))
            return RaftCheckOutcome.NeedsReplacement;
        if (plan is not null && term.Basis is null) return RaftCheckOutcome.NeedsReplacement;
        if (plan is not { NeedsPeers: true } && !(hasPeers && term.Floor is not null))
            return RaftCheckOutcome.RepairsLocally;
        return hasPeers ? RaftCheckOutcome.RepairsFromPeers
            : plan?.Log?.Last == EntryId.Zero ? RaftCheckOutcome.NeedsReplacement
            : RaftCheckOutcome.NeedsRecovery;
    }

    /// <summary>Null if the node cannot find its data in the write-ahead log.</summary>
    LogMarker? VerifyMark(IDiskFolder files)
    {
        var path = Path.Combine(files.Path, LogMarker.FileName);
        try
        {
            var mark = LogMarker.Read(files);
            var fault = mark is null ? $"{path} is gone"
                : mark.Number != number ? $"{path} refers to data other than that in the write-ahead log"
                : mark.Fault;
            if (fault is not null) _corruption.Add(fault);
            return mark?.Number == number ? mark : null;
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
        var events = _node.Events("term").Select(one => one.Event).ToList();
        var (identity, state) = (events.OfType<IdentityRecorded>().LastOrDefault()?.Identity,
            events.OfType<TermChanged>().LastOrDefault());
        var path = Path.Combine(files.Path, VoteFile.FileName);
        VoteCopy? copy = null;
        try
        {
            copy = VoteFile.Read(files);
            if (copy is null && state?.Basis is not null) _corruption.Add($"{path} is gone");
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or ReadErrorException)
        {
            _corruption.Add($"{path} is corrupt");
        }

        // As in TermJournal: the file is at most one change ahead of an intact journal.
        var isOutdated = !events.OfType<MissingEvents>().Any() && copy?.State.Revision > (state?.Revision ?? 0) + 1;
        var newest = copy?.State ?? state;
        return (new TermJournalRecovered(copy?.Identity ?? identity, newest?.Term ?? Term.Zero, newest?.VotedFor)
        {
            Basis = newest?.Basis, Floor = newest?.Floor, IsLogOutdated = isOutdated,
            Fault = isOutdated ? new(JournalKind.Log, FaultType.Corrupt, $"the WAL is older than {path}") : null,
        }, copy is not null);
    }

    // Only the newest counts: a start deletes the others.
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
