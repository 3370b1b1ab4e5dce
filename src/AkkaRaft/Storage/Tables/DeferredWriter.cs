namespace AkkaRaft.Storage;

/// <summary>Chooses its writer by the first bytes of the snapshot.</summary>
internal sealed class DeferredWriter(int slot, Func<ReadOnlyMemory<byte>, ISlotWriter> choose) : ISlotWriter
{
    ISlotWriter? _chosen;
    bool _isOver;

    public int Slot => slot;

    public long Length => _chosen?.Length ?? 0;

    public ulong Checksum => _chosen?.Checksum ?? 0;

    public long Taken => _chosen?.Taken ?? 0;

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (!_isOver) (_chosen ??= choose(bytes)).Add(bytes, isLast, done);
    }

    public void End()
    {
        _isOver = true;
        _chosen?.End();
    }

    public SnapshotSlot ToSlot(SnapshotMeta mark) => _chosen!.ToSlot(mark);

    public IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset) => _chosen?.ReadBack(offset) ?? [];
}
