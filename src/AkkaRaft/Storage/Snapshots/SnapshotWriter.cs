using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>
/// Stores the node's own snapshots and table flushes, one at a time. Each takes three durable steps: the directory (the
/// list of snapshots) reserves a numbered slot, the slot is written, and the directory lists it.
/// </summary>
internal sealed class SnapshotWriter(
    ISlots slots, SnapshotCatalog catalog, SnapshotReporter node, IActorContext context, SnapshotOptions options)
{
    // The snapshot in progress. A flush (the changed rows of tables on disk) has no slot writer and no producer.
    SnapshotMeta? _at;
    int _slot;
    ISlotWriter? _writer;
    IActorRef? _producer;
    bool _isHurried;

    public void Begin(WriteSnapshot write)
    {
        Invariant.Holds(_at is null);
        (_at, _slot, _isHurried) = (write.At, catalog.Directory.Open(), false);
        if (write.Flush is not null) slots.PrepareFlush(_slot, write.Flush);
        // Each piece is synced before the next is produced, because the log needs the same disk.
        else _writer = slots.Write(_slot, maxUnsynced: 0);
        catalog.Save(failure =>
        {
            if (failure is not null) Abort("no slot could be reserved for it", failure);
            else if (write.Flush is not null) Flush(write.Flush);
            else _producer = context.ActorOf(SnapshotProducer.Props(write.Content!, options));
        });
    }

    // The node repeats the request at each tick, so one that comes before the producer exists may be dropped.
    public void Hurry(HurrySnapshot hurry)
    {
        _isHurried = true;
        _producer?.Tell(hurry, context.Self);
    }

    public void OnPiece(SnapshotProducer.Piece piece, IActorRef sender)
    {
        if (!sender.Equals(_producer)) return;
        if (_isHurried) node.TellCore(new SnapshotAdvanced(_writer!.Length));
        _writer!.Add(piece.Bytes, piece.IsLast, failure =>
        {
            if (failure is not null) Abort("a part of it could not be stored", failure);
            else if (!piece.IsLast) sender.Tell(new SnapshotProducer.PieceTaken(), context.Self);
            else if (_writer.Length == 0) Abort("it has no bytes", null);
            else Commit(_writer.ToSlot(_slot, _at!));
        });
    }

    public void OnContentFailed(Exception cause, IActorRef sender)
    {
        if (sender.Equals(_producer)) Abort("its content could not be produced", cause);
    }

    public void Close() => _writer?.End();

    // Deletions go first: on a nearly full disk the flush needs their space.
    void Flush(TableFlush flush)
    {
        catalog.DeleteUnlisted();
        slots.Flush(_slot, _at!, flush, OnFlushed);
    }

    void OnFlushed(SnapshotSlot? flushed, Exception? failure)
    {
        if (failure is null) Commit(flushed!);
        else Abort("a part of it could not be stored", failure);
    }

    void Commit(SnapshotSlot slot) => catalog.Commit(slot, failure =>
    {
        if (failure is null) End(new SnapshotStored(slot.Snapshot));
        else Abort("the directory that lists it could not be stored", failure);
    });

    void Abort(string why, Exception? cause)
    {
        node.Warn($"the snapshot at {_at!.Last} was not stored: {why}", cause, _at.Last);
        End(new SnapshotNotStored(_at));
        catalog.Discard(_slot);
    }

    void End(Input outcome)
    {
        _writer?.End();
        if (_producer is not null) context.Stop(_producer);
        (_at, _writer, _producer) = (null, null, null);
        node.TellCore(outcome);
    }
}
