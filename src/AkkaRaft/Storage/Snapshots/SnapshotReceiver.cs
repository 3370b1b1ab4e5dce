namespace AkkaRaft.Storage;

/// <summary>
/// Stores a snapshot that a leader sends, chunk by chunk, and commits it if its checksum matches (B59). The state
/// machine may restore from it while it arrives, so the reader is notified of each step.
/// </summary>
internal sealed class SnapshotReceiver(
    ISlots slots, SnapshotCatalog catalog, SnapshotReporter node, StoredSnapshotReader reader)
{
    /// <summary>Bounds the bytes that wait for the disk, because the log's syncs queue behind them.</summary>
    public const int MaxUnsynced = 16 * 1024 * 1024;

    // Snapshots that are complete and verified, but not yet in the stored list of snapshots.
    readonly List<Incoming> _committing = [];

    Incoming? _receiving;

    /// <summary>
    /// The writer of a transfer in progress; else null. It is found by the transfer's id, not by its snapshot: another
    /// transfer may carry the same snapshot, and fail without the node's knowledge.
    /// </summary>
    public ISlotWriter? WriterOf(TransferId? transfer) =>
        _committing.Append(_receiving).FirstOrDefault(one => one is not null && one.Transfer == transfer)?.Writer;

    public void Begin(BeginReceiving begin)
    {
        if (_receiving is not null) Discard(_receiving);
        var slot = catalog.Directory.Open();
        var incoming = _receiving =
            new Incoming(begin.Transfer, begin.Snapshot, begin.ReportEvery, slot, slots.Write(slot, MaxUnsynced));
        catalog.Save(failure =>
        {
            if (failure is not null && _receiving == incoming)
                Abort(incoming, "no slot could be reserved for it", failure);
        });
    }

    public void Store(StoreSnapshotChunk chunk)
    {
        if (_receiving is not { Writer: var writer } incoming || incoming.Transfer != chunk.Transfer) return;
        Invariant.Holds(chunk.Offset == writer.Length);
        var isLast = chunk.Offset + chunk.Bytes.Length == incoming.Snapshot.Length;
        writer.Add(chunk.Bytes, isLast, failure =>
        {
            if (_receiving != incoming) return;
            if (failure is not null) Abort(incoming, "a part of it could not be stored", failure);
            else if (!isLast) ReportProgress(incoming);
            else if (writer.Checksum == incoming.Snapshot.Checksum) Commit(incoming);
            else Abort(incoming, $"its bytes have the checksum {writer.Checksum:x16}, and the leader's have "
                + $"{incoming.Snapshot.Checksum:x16}", null);
            reader.OnReceived(writer, isCommitted: false);
        });
        reader.OnReceived(writer, isCommitted: false);
    }

    public void Abandon(TransferId transfer)
    {
        if (_receiving?.Transfer == transfer) Discard(_receiving);
    }

    public void Close() => _receiving?.Writer.End();

    void ReportProgress(Incoming incoming)
    {
        var accepted = incoming.Writer.Accepted;
        if (accepted / incoming.ReportEvery == incoming.Reported / incoming.ReportEvery) return;
        incoming.Reported = accepted;
        node.TellCore(new SnapshotChunkStored(incoming.Transfer, accepted));
    }

    // From here on, no new transfer or leader aborts it: the node must learn of each snapshot that the store commits.
    void Commit(Incoming incoming)
    {
        _receiving = null;
        _committing.Add(incoming);
        catalog.Commit(incoming.Writer.ToSlot(incoming.Slot, incoming.Snapshot.Meta), failure =>
        {
            _committing.Remove(incoming);
            if (failure is not null)
            {
                Abort(incoming, "the directory of snapshots could not be written", failure);
                return;
            }

            incoming.Writer.End();
            // The node must know of the snapshot before its state machine reads the end and finishes the restore.
            node.TellCore(new SnapshotReceived(incoming.Transfer, incoming.Snapshot));
            reader.OnReceived(incoming.Writer, isCommitted: true);
        });
    }

    void Abort(Incoming incoming, string why, Exception? cause)
    {
        var last = incoming.Snapshot.Last;
        node.Warn($"the snapshot at {last} that a leader sent was not stored: {why}", cause, last);
        Discard(incoming);
        node.TellCore(new SnapshotNotReceived(incoming.Transfer));
    }

    void Discard(Incoming incoming)
    {
        if (_receiving == incoming) _receiving = null;
        incoming.Writer.End();
        catalog.Discard(incoming.Slot);
        reader.OnDiscarded(incoming.Writer);
    }

    sealed record Incoming(TransferId Transfer, StoredSnapshot Snapshot, long ReportEvery, int Slot, ISlotWriter Writer)
    {
        public long Reported { get; set; }
    }
}
