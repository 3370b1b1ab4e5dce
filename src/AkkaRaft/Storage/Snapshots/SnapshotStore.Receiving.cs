namespace AkkaRaft.Storage;

/// <content>Snapshots that a leader sends.</content>
internal sealed partial class SnapshotStore
{
    /// <summary>Bytes of a leader's snapshot that may wait for the disk: the log's syncs wait for them.</summary>
    internal const int AheadOfDisk = 16 * 1024 * 1024;

    // Whole and checked, but their directory is not stored yet.
    readonly List<Incoming> _whole = [];

    Incoming? _receiving;

    void Begin(BeginReceiving begin)
    {
        if (_receiving is not null) Abandon();
        var receiving = new Incoming(begin, _slots.Write(_directory.Open(), AheadOfDisk));
        _receiving = receiving;
        Save(failure =>
        {
            if (failure is not null && _receiving == receiving) NotReceived("its place could not be made", failure);
        });
    }

    void Store(StoreSnapshotChunk chunk)
    {
        if (_receiving is not { } receiving || receiving.Transfer != chunk.Transfer) return;
        var writer = receiving.Writer;
        Invariant.Holds(chunk.Offset == writer.Length);
        var isLast = chunk.Offset + chunk.Bytes.Length == receiving.Snapshot.Length;
        writer.Add(chunk.Bytes, isLast, failure =>
        {
            if (_receiving != receiving) return;
            if (failure is not null)
            {
                NotReceived("a part of it could not be stored", failure);
                return;
            }

            if (isLast) OnAllStored(receiving);
            else if (receiving.IsFirstNotice(writer.Taken)) Tell(new SnapshotChunkStored(receiving.Transfer, writer.Taken));
            GiveMore(receiving);
        });
        GiveMore(receiving);
    }

    void OnAllStored(Incoming receiving)
    {
        if (receiving.Writer.Checksum != receiving.Snapshot.Checksum)
        {
            NotReceived($"its bytes have the checksum {receiving.Writer.Checksum:x16}, and the leader's have "
                + $"{receiving.Snapshot.Checksum:x16}", null);
            return;
        }

        // Finish it under any leader: the store must hold what the node knows.
        _receiving = null;
        _whole.Add(receiving);
        Commit(receiving.Writer, receiving.Snapshot.Meta, failure =>
        {
            _whole.Remove(receiving);
            if (failure is null)
            {
                receiving.Writer.End();
                // Before the machine gets the end: the node must know first what the machine has.
                Tell(new SnapshotReceived(receiving.Transfer, receiving.Snapshot));
                GiveMore(receiving, isStored: true);
                return;
            }

            Trouble($"the snapshot at {receiving.Snapshot.Last} that a leader sent was not stored: the directory of "
                + "snapshots could not be written",
                failure, receiving.Snapshot.Last);
            Forget(receiving);
            Tell(new SnapshotNotReceived(receiving.Transfer));
        });
    }

    void NotReceived(string why, Exception? cause)
    {
        var transfer = _receiving!.Transfer;
        var last = _receiving.Snapshot.Last;
        Trouble($"the snapshot at {last} that a leader sends was not stored: {why}", cause, last);
        Abandon();
        Tell(new SnapshotNotReceived(transfer));
    }

    void Abandon()
    {
        var receiving = _receiving!;
        _receiving = null;
        Forget(receiving);
    }

    void Forget(Incoming incoming)
    {
        Discard(incoming.Writer);
        // The node will give up the machine that reads it.
        End(reading => reading.Coming == incoming);
    }

    sealed class Incoming(BeginReceiving begin, ISlotWriter writer)
    {
        long _told;

        public TransferId Transfer => begin.Transfer;

        public StoredSnapshot Snapshot => begin.Snapshot;

        public ISlotWriter Writer => writer;

        /// <summary>Whether the leader wants to know that so much is stored.</summary>
        public bool IsFirstNotice(long taken)
        {
            if (taken / begin.ReportEvery == _told / begin.ReportEvery) return false;
            _told = taken;
            return true;
        }
    }
}
