using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Keeps snapshots as rows of an Akka.Persistence snapshot-store plug-in.</summary>
internal sealed class RowSlots : ISlots
{
    /// <summary>Limits of one deletion: other requests go between.</summary>
    const int MaxRowsDeleted = 16;
    const int MaxBytesDeleted = 2 * 1024 * 1024;

    readonly string _id;
    readonly SnapshotOptions _options;
    readonly StoreTimer _later;
    readonly SnapshotPlugin _plugin;
    readonly RowReader _reader;

    public RowSlots(string id, IActorRef plugin, IActorRef self, SnapshotOptions options, StoreTimer later)
    {
        _id = id;
        _options = options;
        _later = later;
        _plugin = new SnapshotPlugin(plugin, self, options, later);
        _reader = new RowReader(_plugin, NameOf);
    }

    public bool IsBusy => _plugin.IsBusy;

    public bool OnMessage(object message) => _plugin.OnMessage(message);

    public void Close() => _plugin.Close();

    public string NameOf(int slot) => $"{_id}/{slot}";

    public void Load(Action<SnapshotDirectory?, Exception?> done) =>
        _plugin.Load(_id, long.MaxValue, (found, cause) =>
        {
            if (cause is null && found is { Snapshot: not SnapshotDirectory })
                cause = new InvalidDataException($"row {found.Metadata.SequenceNr} is a "
                    + $"{found.Snapshot?.GetType().Name ?? "null"}");
            done(cause is null ? (SnapshotDirectory?)found?.Snapshot : null, cause);
        });

    public void Save(SnapshotDirectory directory, Action<Exception?> done) =>
        _plugin.Save(_id, directory.Version, directory, failure =>
        {
            if (failure is null) _plugin.DeleteTo(_id, directory.Version - 1, _ => { });   // else with the next one
            done(failure);
        });

    public ISlotWriter Write(int slot, int ahead) => new RowWriter(_plugin, NameOf(slot), slot, _options.RowBytes);

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done) =>
        _reader.Read(slot, offset, length, done);

    public void ReadOn(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (offset >= slot.Snapshot.Length) done(default, null);
        else _reader.ReadRow(slot, (int)(offset / slot.ChunkBytes) + 1,
            (row, cause) => done(cause is null ? row[(int)(offset % slot.ChunkBytes)..] : default, cause));
    }

    public void EndReading()
    {
    }

    public void Delete(int slot, Action<Exception?> done) =>
        _reader.Count(slot, (rows, failure) => DeleteRows(slot, 0, failure is null ? rows : 0, failure, done));

    void DeleteRows(int slot, int deleted, int rows, Exception? failure, Action<Exception?> done)
    {
        if (failure is not null || deleted >= rows)
        {
            done(failure);
            return;
        }

        var next = Math.Min(rows, deleted + Math.Clamp(MaxBytesDeleted / _options.RowBytes, 1, MaxRowsDeleted));
        _plugin.DeleteTo(NameOf(slot), next, cause =>
        {
            // Deletion may read from the log's disk: no faster than a snapshot is written.
            var wait = TimeSpan.FromSeconds((double)(next - deleted) * _options.RowBytes / _options.WriteRate);
            if (cause is null && next < rows && wait > TimeSpan.FromMilliseconds(5))
                _later(slot, wait, () => DeleteRows(slot, next, rows, null, done));
            else DeleteRows(slot, next, rows, cause, done);
        });
    }
}

/// <summary>Calls back in a turn of the store; replaces an earlier call with the same key.</summary>
internal delegate void StoreTimer(object key, TimeSpan wait, Action then);
