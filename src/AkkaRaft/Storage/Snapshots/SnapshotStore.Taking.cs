using Akka.Actor;

namespace AkkaRaft.Storage;

/// <content>The node's own snapshots.</content>
internal sealed partial class SnapshotStore
{
    (SnapshotMeta At, ISlotWriter Slot, IActorRef Writer)? _taking;

    void Take(WriteSnapshot write)
    {
        Invariant.Holds(_taking is null);
        // Each piece is durable before the next is made: the log needs the same disk.
        var slot = write.Flush is { } flush
            ? Tables!.Flush(_directory.Open(), write.At, flush)
            : _slots.Write(_directory.Open(), ahead: 0);
        _taking = (write.At, slot, ActorRefs.Nobody);
        Save(failure =>
        {
            if (_taking?.Slot != slot) return;
            if (failure is not null) NotTaken("its place could not be made", failure);
            else _taking = (write.At, slot, Context.ActorOf(SnapshotWriter.Props(write.Content, _options)));
        });
    }

    void OnPiece(SnapshotWriter.Piece piece)
    {
        if (!IsWriter(Sender)) return;
        var (at, slot, writer) = _taking!.Value;
        slot.Add(piece.Bytes, piece.IsLast, failure =>
        {
            if (failure is not null) NotTaken("a part of it could not be stored", failure);
            else if (!piece.IsLast) writer.Tell(SnapshotWriter.PieceTaken.Instance, Self);
            else if (slot.Length == 0) NotTaken("it has no bytes", null);
            else Commit(slot, at, committed => OnTaken(at, slot, committed));
        });
    }

    void OnTaken(SnapshotMeta at, ISlotWriter slot, Exception? failure)
    {
        if (failure is not null)
        {
            NotTaken("the directory that names it could not be stored", failure);
            return;
        }

        EndTaking();
        Tell(new SnapshotStored(slot.ToSlot(at).Snapshot));
    }

    void NotTaken(string why, Exception? cause)
    {
        if (_taking is not { } taking) return;
        Trouble($"the snapshot at {taking.At.Last} was not stored: {why}", cause, taking.At.Last);
        EndTaking();
        Discard(taking.Slot);
        Tell(new SnapshotNotStored(taking.At));
    }

    void EndTaking()
    {
        _taking!.Value.Slot.End();
        Context.Stop(_taking.Value.Writer);
        _taking = null;
    }

    bool IsWriter(IActorRef sender) => _taking is { } taking && sender.Equals(taking.Writer);
}
