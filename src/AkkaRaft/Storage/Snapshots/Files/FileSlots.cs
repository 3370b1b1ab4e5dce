namespace AkkaRaft.Storage;

/// <summary>Stores snapshots as plain files, one per numbered slot: <c>snapshot-7</c> holds slot 7.</summary>
internal sealed class FileSlots(IDiskFolder folder, SnapshotOptions options, DiskIoQueue disk)
{
    readonly Dictionary<int, SnapshotFile> _open = [];

    // Double buffering for a restore: the next piece is read while the state machine works on the current one.
    SnapshotPiece? _current;
    SnapshotPiece? _next;

    public void CloseFiles()
    {
        foreach (var file in _open.Values) file.Dispose();
        _open.Clear();
    }

    public ISlotWriter Write(int slot, int maxUnsynced) =>
        new FileWriter(folder, SnapshotNames.OfSlot(slot), disk.Run, options, maxUnsynced);

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        // Reopen at each pass: an old handle would hide that the file was deleted from outside.
        if (offset == 0 && _open.Remove(slot.Number, out var old)) old.Dispose();
        var (bytes, failure) = Try(() => Open(slot).Read(offset, length));
        done(bytes, failure);
    }

    /// <inheritdoc cref="ISlots.ReadSequential" />
    public void ReadSequential(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (offset >= slot.Snapshot.Length)
        {
            done(default, null);
            return;
        }

        (_current, _next) = (_next ?? new SnapshotPiece(options), _current);
        var (bytes, failure) = Try(() => _current.From(Open(slot), offset));
        done(bytes, failure);
        var end = offset + bytes.Length;
        // A failure of this read-ahead is ignored: the next request repeats the read, and reports it.
        if (failure is null && end < slot.Snapshot.Length)
            Try(() => (_next ??= new SnapshotPiece(options)).From(Open(slot), end));
    }

    public void EndSequential() => _current = _next = null;

    public void Delete(int slot, Action<Exception?> done)
    {
        if (_open.Remove(slot, out var file)) file.Dispose();
        disk.Run(() => folder.Delete(SnapshotNames.OfSlot(slot)), done);
    }

    // Deletes files of earlier runs that are not in the stored list of snapshots. The next start retries a failure.
    public void DeleteStrays(Predicate<int> isStray)
    {
        List<int> slots = [];
        disk.Run(() => slots.AddRange(SnapshotNames.SlotsIn(folder)),
            _ => slots.FindAll(isStray).ForEach(slot => Delete(slot, _ => { })));
    }

    SnapshotFile Open(SnapshotSlot slot)
    {
        if (_open.TryGetValue(slot.Number, out var open)) return open;
        var name = SnapshotNames.OfSlot(slot.Number);
        return _open[slot.Number] = new SnapshotFile(folder.Open(name), Path.Combine(folder.Path, name), slot);
    }

    static (ReadOnlyMemory<byte> Bytes, Exception? Failure) Try(Func<ReadOnlyMemory<byte>> read)
    {
        try
        {
            return (read(), null);
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return (default, new InvalidDataException(missing.Message, missing));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return (default, failure);
        }
    }
}
