using Akka.Actor;
using static AkkaRaft.Storage.SnapshotReporter;

namespace AkkaRaft.Storage;

/// <summary>
/// Reads snapshots for peers, the state machine, backups and the scrubber (the background check for corruption). It
/// pins a snapshot in the directory (the list of snapshots) while one of the last three reads it, so that it is not
/// deleted (B56), and reports any corruption to the node.
/// </summary>
internal sealed class StoredSnapshotReader(
    ISlots slots, SnapshotCatalog catalog, SnapshotReporter node, IActorRef self, StoreTimer schedule)
{
    /// <summary>How many snapshots are held for backup clients.</summary>
    const int MaxLent = 2;

    /// <summary>How long a snapshot is kept for a backup client after its last read.</summary>
    static readonly TimeSpan LentFor = TimeSpan.FromSeconds(30);

    readonly SlotDirectory _directory = catalog.Directory;
    readonly List<SnapshotName> _lent = [];

    // The restores in progress. A state machine may still be restoring one snapshot when it is sent the next.
    readonly List<Restore> _restores = [];

    // A version in a table file is held for a full pass of the scrubber, during which many flushes would replace it.
    SnapshotSlot? _scrubbed;
    bool _isPaused;

    public void ReadForPeer(SendSnapshotChunk send)
    {
        var gone = new SnapshotGone(send.To, send.Message.Transfer);
        if (_directory.Find(send.Message.Snapshot) is not { } slot) node.TellCore(gone);
        else slots.Read(slot, send.Message.Offset, send.Length, (bytes, cause) =>
        {
            if (cause is null) node.Tell(new SnapshotChunkRead(send.To, send.Message with { Bytes = bytes }));
            else if (_directory.Find(slot.Snapshot) is null) node.TellCore(gone);
            else if (IsCorruption(cause)) ReportCorrupt(slot, cause);
            // The core retries it like a chunk that the network has lost.
            else node.Warn($"a chunk of the snapshot at {slot.Snapshot.Last} could not be read; the node retries",
                cause);
        });
    }

    /// <summary>Keeps a snapshot for a restore. <paramref name="incoming"/> is set if it still arrives.</summary>
    public void BeginRestore(BeginReading begin, ISlotWriter? incoming)
    {
        // The transfer has already failed, so the node will replace this state machine.
        if (begin.Transfer is not null && incoming is null) return;
        _restores.Add(new Restore(begin.Snapshot, begin.Machine) { Incoming = incoming });
        _directory.Hold(begin.Snapshot.Last);
    }

    /// <summary>Lets the state machine wait, until the returned action is called.</summary>
    public Action PauseRestores()
    {
        _isPaused = true;
        return () =>
        {
            _isPaused = false;
            _restores.ForEach(Answer);
        };
    }

    public void ReadForMachine(ReadPiece read, IActorRef asker)
    {
        // A state machine that the node has replaced may still send requests.
        if (_restores.Find(restore => restore.Is(read.Machine, read.Last)) is not { } found) return;
        found.Request = (asker, read.Offset);
        Answer(found);
    }

    public void EndRestore(EndReading end)
    {
        if (end.Last is { } last && _restores.Find(restore => restore.Is(end.Machine, last)) is { } completed)
            slots.OnMachineAt(last.Index.Value, completed.Tables?.File);
        EndRestores(restore => restore.Is(end.Machine, end.Last));
    }

    /// <summary>More of an incoming snapshot can be read; once it is committed, also its end.</summary>
    public void OnReceived(ISlotWriter incoming, bool isCommitted)
    {
        foreach (var restore in _restores)
        {
            if (restore.Incoming != incoming) continue;
            if (isCommitted) restore.Incoming = null;
            Answer(restore);
        }
    }

    /// <summary>The transfer has failed. The node will replace the state machine that was restoring from it.</summary>
    public void OnDiscarded(ISlotWriter incoming) => EndRestores(restore => restore.Incoming == incoming);

    /// <summary>Holds a snapshot for a backup client. At the limit, the least recently read one is released.</summary>
    public void Lend(SnapshotName snapshot)
    {
        if (_directory.Find(snapshot) is null) return;
        if (!_lent.Remove(snapshot))
        {
            if (_lent.Count == MaxLent) EndLoan(_lent[0]);
            _directory.Hold(snapshot.Last);
        }

        _lent.Add(snapshot);
        schedule(snapshot, LentFor, () => EndLoan(snapshot));
    }

    /// <summary>Takes earlier snapshots from the scrubber and from backup clients, which then start again.</summary>
    public void EndReadsBefore(LogIndex index)
    {
        foreach (var lent in _lent.FindAll(snapshot => snapshot.Last.Index < index)) EndLoan(lent);
        if (_scrubbed?.Snapshot.Last.Index < index) HoldForScrub(null);
    }

    public void ReadForBackup(ReadBackupChunk read)
    {
        var (name, offset) = (read.Request.Snapshot, read.Request.Offset);
        var gone = new BackupChunkRead(read.Client, read.Request, null);
        Lend(name);
        if (_directory.Find(name) is not { } slot) node.Tell(gone);
        else slots.Read(slot, offset, (int)Math.Min(read.Length, name.Length - offset), (bytes, cause) =>
        {
            if (cause is null) node.Tell(new BackupChunkRead(read.Client, read.Request, bytes));
            else if (_directory.Find(name) is null) node.Tell(gone);
            else if (IsCorruption(cause))
            {
                ReportCorrupt(slot, cause);
                node.Tell(gone);
            }
            else node.Warn($"a chunk of the snapshot at {slot.Snapshot.Last} could not be read for a backup; the node "
                + "retries when the client asks again", cause);
        });
    }

    public void Scrub(VerifySnapshot verify, IActorRef asker)
    {
        if (verify.Offset == 0) HoldForScrub(_directory.Newest is { Tables: not null } newest ? newest : null);
        // A table version is read from its start, so a pass that began in a plain file cannot continue in one.
        if ((_scrubbed ?? _directory.Newest) is not { } slot || _directory.Find(slot.Snapshot) != slot
            || verify.Offset >= slot.Snapshot.Length || (slot.Tables is not null && _scrubbed is null))
        {
            HoldForScrub(null);
            // The directory is read only at startup. Rewriting it is as cheap as verifying it.
            if (_directory.Newest is not null) catalog.Save();
            asker.Tell(new SnapshotVerified(null), self);
            return;
        }

        var length = (int)Math.Min(verify.Length, slot.Snapshot.Length - verify.Offset);
        slots.Read(slot, verify.Offset, length, (_, cause) =>
        {
            if (cause is not null && IsCorruption(cause) && _directory.Find(slot.Snapshot) == slot)
                ReportCorrupt(slot, cause);
            long? next = cause is null ? verify.Offset + length
                : cause is TransientReadException ? verify.Offset : null;
            if (next is null) HoldForScrub(null);
            asker.Tell(new SnapshotVerified(next), self);
        });
    }

    // A request for bytes of an incoming snapshot that have not arrived stays pending.
    void Answer(Restore restore)
    {
        if (_isPaused || restore.Request is not var (asker, offset)) return;
        var received = restore.Incoming?.ReadBack(offset);
        if (received is { Count: 0 }) return;
        restore.Request = null;
        if (received is not null) asker.Tell(new PiecesRead(received), self);
        else if (_directory.Find(restore.Snapshot) is { } slot) ReadStored(restore, slot, offset, asker);
        else node.Unreadable($"the snapshot at {restore.Snapshot.Last}",
            new InvalidDataException("it is corrupt, or not in the directory"), restore.Snapshot, true);
    }

    void ReadStored(Restore restore, SnapshotSlot slot, long offset, IActorRef asker)
    {
        restore.Tables ??= slots.TablesOf(slot);
        slots.ReadSequential(slot, offset, (bytes, cause) =>
        {
            if (cause is null)
                asker.Tell(new PiecesRead(bytes.IsEmpty ? [] : [bytes]) { Tables = restore.Tables }, self);
            else if (IsCorruption(cause)) node.Unreadable(NameOf(slot), cause, slot.Snapshot, isBeingRestored: true);
            else node.Fail($"{slots.NameOf(slot.Number)} could not be read from byte {offset} on in {node.Location}",
                cause);
        });
    }

    void EndRestores(Predicate<Restore> which)
    {
        foreach (var restore in _restores.FindAll(which))
        {
            _restores.Remove(restore);
            slots.EndSequential();
            _directory.Release(restore.Snapshot.Last);
        }

        catalog.DeleteUnlisted();
    }

    void EndLoan(SnapshotName snapshot)
    {
        if (!_lent.Remove(snapshot)) return;
        _directory.Release(snapshot.Last);
        if (_directory.HasGarbage) catalog.Save();
        else catalog.DeleteUnlisted();
    }

    void HoldForScrub(SnapshotSlot? slot)
    {
        if (slot is not null) _directory.Hold(slot.Snapshot.Last);
        if (_scrubbed is not null) _directory.Release(_scrubbed.Snapshot.Last);
        _scrubbed = slot;
    }

    void ReportCorrupt(SnapshotSlot slot, Exception cause)
    {
        _directory.MarkCorrupt(slot);
        // A state machine with tables on disk has no other copy from which it could take a new snapshot.
        node.Unreadable(NameOf(slot), cause, slot.Snapshot, isBeingRestored: slots.TablesOf(slot) is not null);
    }

    string NameOf(SnapshotSlot slot) => $"the snapshot at {slot.Snapshot.Last}, {slots.NameOf(slot.Number)}";

    sealed class Restore(StoredSnapshot snapshot, IActorRef machine)
    {
        public StoredSnapshot Snapshot => snapshot;

        /// <summary>The writer of the transfer that it reads from; null once the snapshot is committed.</summary>
        public ISlotWriter? Incoming { get; set; }

        public TableVersion? Tables { get; set; }

        public (IActorRef Asker, long Offset)? Request { get; set; }

        public bool Is(IActorRef of, EntryId? last) => machine.Equals(of) && snapshot.Last == (last ?? snapshot.Last);
    }
}
