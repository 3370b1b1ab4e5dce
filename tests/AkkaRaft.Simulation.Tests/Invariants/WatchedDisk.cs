namespace AkkaRaft.Simulation.Tests.Invariants;

/// <summary>
/// A disk of a <see cref="LoopCluster"/>. The invariants see what is written to it, as a <see cref="Lie"/> lets them.
/// </summary>
internal sealed class WatchedDisk(int node, World world, Lie lie) : Disk
{
    Action _late = () => { };

    DiskView Seen => world[node].Disk;

    public override void Write(PersistTerm write)
    {
        base.Write(write);
        Show(lie == Lie.TermWrittenLater, () => Seen.Store(write.Term, lie == Lie.VoteNotStored ? null
            : write.VotedFor));
    }

    public override void Write(AppendToLog write)
    {
        base.Write(write);
        Show(lie == Lie.EntriesWrittenLater, () => Seen.Store(write.Previous, write.Entries));
    }

    public override void Restart(EntryId @base)
    {
        base.Restart(@base);
        if (lie != Lie.NewBeginningNotStored) Show(false, () => Seen.Restart(@base));
    }

    public override void Compact(LogIndex upTo)
    {
        base.Compact(upTo);
        Show(false, () => Seen.Compact(lie == Lie.LogForgottenBeyondTheSnapshot ? Seen.LogLast : LogBase));
        // Deletes the events that hold only compacted entries.
        var needed = Seen.OldestNeededEvent > 0 ? Math.Min(Seen.OldestNeededEvent, Seen.CompactionEvent)
            : Seen.CompactionEvent;
        world.Deletes(node, lie == Lie.OneEventTooManyDeleted ? needed : needed - 1);
    }

    public override void Store(StoredSnapshot snapshot)
    {
        base.Store(snapshot);
        Show(lie == Lie.SnapshotToldBeforeItIsStored, () => world.StoresSnapshot(
            node, world.Snapshot(snapshot.Last, snapshot.Meta.Configuration), without: lie == Lie.ChunkNotStored ? 1
                : 0));
    }

    /// <summary>Shows a write at once, or only when the next one comes.</summary>
    void Show(bool isLate, Action write)
    {
        _late();
        _late = isLate ? write : () => { };
        if (!isLate) write();
        world.Tell(node);
    }
}
