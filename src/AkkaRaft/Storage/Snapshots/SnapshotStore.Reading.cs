using Akka.Actor;

namespace AkkaRaft.Storage;

/// <content>Snapshots that peers, clients and the state machine read.</content>
internal sealed partial class SnapshotStore
{
    /// <summary>Snapshots kept for clients.</summary>
    const int MaxLent = 2;

    /// <summary>Since the client's last read.</summary>
    static readonly TimeSpan LentFor = TimeSpan.FromSeconds(30);

    readonly List<SnapshotName> _lent = [];

    // A machine may still restore one snapshot when the next is on its way to it.
    readonly List<Reading> _readings = [];

    // A version in a file of tables is held for a whole pass of the scrub: flushes would replace it many times.
    SnapshotSlot? _scrubbed;

    // ----- A peer -----

    void Send(SendSnapshotChunk send)
    {
        var self = Self;
        var parent = Context.Parent;
        if (_directory.Find(send.Message.Snapshot) is not { } slot)
        {
            Tell(new SnapshotGone(send.To, send.Message.Transfer));
            return;
        }

        _slots.Read(slot, send.Message.Offset, send.Length, (bytes, cause) =>
        {
            if (cause is null) parent.Tell(new SnapshotChunkRead(send.To, send.Message with { Bytes = bytes }), self);
            else if (_directory.Find(send.Message.Snapshot) is null)
                Tell(new SnapshotGone(send.To, send.Message.Transfer));
            else if (IsDamage(cause)) Condemn(slot, cause);
            // as if it had been lost on the way
            else Trouble($"a chunk of the snapshot at {slot.Snapshot.Last} could not be read; the node tries again",
                cause);
        });
    }

    // ----- The state machine -----

    void Begin(BeginReading begin)
    {
        // By its transfer: another one may bring the same snapshot, and fail without the node's knowledge.
        var coming = _whole.Append(_receiving).FirstOrDefault(one => one is not null && one.Transfer == begin.Transfer);
        // That transfer has failed already, and the node will give up the machine.
        if (begin.Transfer is not null && coming is null) return;
        _readings.Add(new Reading(begin.Snapshot, begin.Machine) { Coming = coming });
        _directory.Hold(begin.Snapshot.Last);
    }

    void End(EndReading end)
    {
        if (_readings.Find(IsMeant) is { } restored && end.Last is { } last)
            Tables?.OnMachineAt(last.Index.Value, restored.Tables?.File);
        End(IsMeant);

        bool IsMeant(Reading reading) =>
            reading.Machine.Equals(end.Machine) && reading.Snapshot.Last == (end.Last ?? reading.Snapshot.Last);
    }

    void End(Predicate<Reading> which)
    {
        foreach (var reading in _readings.FindAll(which))
        {
            _readings.Remove(reading);
            _slots.EndReading();
            _directory.Release(reading.Snapshot.Last);
        }

        Clean();
    }

    void Read(ReadPiece read, IActorRef asker)
    {
        // A machine that the node has given up may still ask.
        if (_readings.Find(each => each.Machine.Equals(read.Machine) && each.Snapshot.Last == read.Last)
            is not { } reading) return;
        reading.Asked = (asker, read.Offset);
        Give(reading);
    }

    void GiveMore(Incoming coming, bool isStored = false)
    {
        foreach (var reading in _readings)
        {
            if (reading.Coming != coming) continue;
            if (isStored) reading.Coming = null;
            Give(reading);
        }
    }

    /// <summary>A snapshot that still comes is given as far as it is there, and its end when it counts.</summary>
    void Give(Reading reading)
    {
        if (reading.Asked is not var (asker, offset)) return;
        if (reading.Coming is { } coming)
        {
            if (coming.Writer.ReadBack(offset) is not { Count: > 0 } there) return;
            reading.Asked = null;
            asker.Tell(new PiecesRead(there), Self);
            return;
        }

        reading.Asked = null;
        if (_directory.Find(reading.Snapshot) is not { } slot)
        {
            Unreadable($"the snapshot at {reading.Snapshot.Last}",
                new InvalidDataException("it is corrupt, or not in the directory"), reading.Snapshot, true);
            return;
        }

        var self = Self;
        reading.Tables ??= Tables?.ForMachine(slot);
        _slots.ReadOn(slot, offset, (bytes, cause) =>
        {
            if (cause is null)
                asker.Tell(new PiecesRead(bytes.IsEmpty ? [] : [bytes]) { Tables = reading.Tables }, self);
            else if (IsDamage(cause)) Unreadable(NameOf(slot), cause, slot.Snapshot, isBeingRestored: true);
            else Fail($"{_slots.NameOf(slot.Number)} could not be read from byte {offset} on in {_options.Place}",
                cause);
        });
    }

    // ----- Clients -----

    /// <summary>Keeps a snapshot while a client reads it. A new one replaces the one read longest ago.</summary>
    void Lend(SnapshotName snapshot)
    {
        if (_directory.Find(snapshot) is null) return;
        if (!_lent.Remove(snapshot))
        {
            if (_lent.Count == MaxLent) TakeBack(_lent[0]);
            _directory.Hold(snapshot.Last);
        }

        _lent.Add(snapshot);
        var over = new LoanOver(snapshot);
        Timers.StartSingleTimer(over, over, LentFor);
    }

    void TakeBack(SnapshotName snapshot)
    {
        if (!_lent.Remove(snapshot)) return;
        Timers.Cancel(new LoanOver(snapshot));
        _directory.Release(snapshot.Last);
        if (_directory.HasGarbage) Save(_ => { });
        else Clean();
    }

    void Read(ReadBackupChunk read)
    {
        var self = Self;
        var parent = Context.Parent;
        var name = read.Request.Snapshot;
        Lend(name);
        if (_directory.Find(name) is not { } slot)
        {
            parent.Tell(new BackupChunkRead(read.Client, read.Request, null), self);
            return;
        }

        _slots.Read(slot, read.Request.Offset, (int)Math.Min(read.Length, name.Length - read.Request.Offset),
            (bytes, cause) =>
        {
            if (cause is null) parent.Tell(new BackupChunkRead(read.Client, read.Request, bytes), self);
            else if (_directory.Find(name) is null || IsDamage(cause))
            {
                if (_directory.Find(name) is not null) Condemn(slot, cause);
                parent.Tell(new BackupChunkRead(read.Client, read.Request, null), self);
            }
            else Trouble($"a chunk of the snapshot at {slot.Snapshot.Last} could not be read for a backup; the node "
                + "tries again when the client asks again",
                cause);
        });
    }

    // ----- The scrub -----

    void Verify(VerifySnapshot verify, IActorRef asker)
    {
        if (verify.Offset == 0) HoldForScrub(_directory.Newest is { Tables: not null } newest ? newest : null);
        // A version is read from its start, so a pass that began in a plain file cannot continue in one.
        if ((_scrubbed ?? _directory.Newest) is not { } slot || _directory.Find(slot.Snapshot) != slot
            || verify.Offset >= slot.Snapshot.Length || (slot.Tables is not null && _scrubbed is null))
        {
            HoldForScrub(null);
            // The directory is read only at a start. Writing it again is as cheap as verifying it.
            if (_directory.Newest is not null) Save(_ => { });
            asker.Tell(new SnapshotVerified(null), Self);
            return;
        }

        var self = Self;
        var length = (int)Math.Min(verify.Length, slot.Snapshot.Length - verify.Offset);
        _slots.Read(slot, verify.Offset, length, (_, cause) =>
        {
            if (cause is not null && IsDamage(cause) && _directory.Find(slot.Snapshot) == slot) Condemn(slot, cause);
            long? next = cause is null ? verify.Offset + length
                : cause is DoubtfulReadException ? verify.Offset : null;
            if (next is null) HoldForScrub(null);
            asker.Tell(new SnapshotVerified(next), self);
        });
    }

    void HoldForScrub(SnapshotSlot? slot)
    {
        if (slot is not null) _directory.Hold(slot.Snapshot.Last);
        if (_scrubbed is not null) _directory.Release(_scrubbed.Snapshot.Last);
        _scrubbed = slot;
    }

    sealed class Reading(StoredSnapshot snapshot, IActorRef machine)
    {
        public StoredSnapshot Snapshot => snapshot;

        public IActorRef Machine => machine;

        /// <summary>Null when the snapshot is stored: another transfer may bring the same once more.</summary>
        public Incoming? Coming { get; set; }

        public TableVersion? Tables { get; set; }

        public (IActorRef Asker, long Offset)? Asked { get; set; }
    }
}
