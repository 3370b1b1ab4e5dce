namespace AkkaRaft.Storage;

/// <summary>Defers the choice of a snapshot's writer until its first bytes show whether it has tables.</summary>
internal sealed class DeferredWriter(Func<ReadOnlyMemory<byte>, ISlotWriter> choose) : ISlotWriter
{
    ISlotWriter? _chosen;
    bool _isEnded;

    public long Length => _chosen?.Length ?? 0;

    public ulong Checksum => _chosen?.Checksum ?? 0;

    public long Accepted => _chosen?.Accepted ?? 0;

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (!_isEnded) (_chosen ??= choose(bytes)).Add(bytes, isLast, done);
    }

    public void End()
    {
        _isEnded = true;
        _chosen?.End();
    }

    public SnapshotSlot ToSlot(int slot, SnapshotMeta meta) => _chosen!.ToSlot(slot, meta);

    public IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset) => _chosen?.ReadBack(offset) ?? [];
}
