namespace AkkaRaft.Storage;

/// <summary>
/// Keeps snapshots as rows of an Akka.Persistence snapshot-store plug-in. Each snapshot has a numbered slot with its
/// own persistence id. The directory, which lists the complete slots, is stored under <c>id</c>.
/// </summary>
internal sealed class RowSlots(string id, SnapshotPlugin plugin, SnapshotOptions options, StoreTimer schedule) : ISlots
{
    /// <summary>Bounds one deletion, so that other requests can run in between.</summary>
    const int MaxRowsDeleted = 16;
    const int MaxBytesDeleted = 2 * 1024 * 1024;

    readonly RowReader _reader = new(plugin, id);

    public bool IsBusy => plugin.IsBusy;

    public bool OnMessage(object message) => plugin.OnMessage(message);

    public void Close() => plugin.Close();

    public void Dispose() => Close();

    public string NameOf(int slot) => RowReader.PersistenceIdOf(id, slot);

    public void Load(Action<SnapshotDirectory?, Exception?> done) =>
        plugin.Load(id, long.MaxValue, (found, cause) =>
        {
            if (cause is null && found is { Snapshot: not SnapshotDirectory })
                cause = new InvalidDataException($"row {found.Metadata.SequenceNr} is a "
                    + $"{found.Snapshot?.GetType().Name ?? "null"}");
            done(cause is null ? (SnapshotDirectory?)found?.Snapshot : null, cause);
        });

    public void Save(SnapshotDirectory directory, Action<Exception?> done) =>
        plugin.Save(id, directory.Version, directory, failure =>
        {
            // If this deletion fails, the next one includes these versions.
            if (failure is null) plugin.DeleteTo(id, directory.Version - 1, _ => { });
            done(failure);
        });

    public ISlotWriter Write(int slot, int maxUnsynced) => new RowWriter(plugin, NameOf(slot), options.RowBytes);

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done) =>
        _reader.Read(slot, offset, length, done);

    public void ReadSequential(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (offset >= slot.Snapshot.Length) done(default, null);
        else _reader.ReadRow(slot, (int)(offset / slot.ChunkBytes) + 1,
            (row, cause) => done(cause is null ? row[(int)(offset % slot.ChunkBytes)..] : default, cause));
    }

    public void Delete(int slot, Action<Exception?> done) =>
        plugin.Load(NameOf(slot), long.MaxValue,
            (last, failure) => DeleteRows(slot, 0, (int)(last?.Metadata.SequenceNr ?? 0), failure, done));

    void DeleteRows(int slot, int deleted, int rows, Exception? failure, Action<Exception?> done)
    {
        if (failure is not null || deleted >= rows)
        {
            done(failure);
            return;
        }

        var next = Math.Min(rows, deleted + Math.Clamp(MaxBytesDeleted / options.RowBytes, 1, MaxRowsDeleted));
        plugin.DeleteTo(NameOf(slot), next, cause =>
        {
            // A deletion may read from the log's disk, so it is throttled to the snapshot write rate.
            var wait = TimeSpan.FromSeconds((double)(next - deleted) * options.RowBytes / options.WriteRate);
            if (cause is null && next < rows && wait > TimeSpan.FromMilliseconds(5))
                schedule(slot, wait, () => DeleteRows(slot, next, rows, null, done));
            else DeleteRows(slot, next, rows, cause, done);
        });
    }
}
