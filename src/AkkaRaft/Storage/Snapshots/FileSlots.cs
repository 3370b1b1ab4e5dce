namespace AkkaRaft.Storage;

/// <summary>
/// Keeps snapshots as files of one folder: <c>snapshots</c> is the directory, <c>snapshot-7</c> is slot 7.
/// </summary>
internal sealed class FileSlots(IDiskFolder folder, SnapshotOptions options, DiskIoQueue disk) : ISlots
{
    readonly Dictionary<int, SnapshotFile> _open = [];

    // For the machine: one is read while it works on the other.
    SnapshotPiece? _given;
    SnapshotPiece? _next;

    public bool IsBusy => disk.IsBusy;

    /// <summary>The numbers of the files of tables that <see cref="Load"/> has seen.</summary>
    public IReadOnlyList<int> TablesFound { get; private set; } = [];

    public bool OnMessage(object message) => disk.OnMessage(message);

    public void Close()
    {
        disk.Close();
        foreach (var file in _open.Values) file.Dispose();
        _open.Clear();
    }

    public string NameOf(int slot) => SnapshotNames.OfSlot(slot);

    public void Load(Action<SnapshotDirectory?, Exception?> done)
    {
        SnapshotDirectory? found = null;
        disk.Run(answer =>
        {
            TablesFound = [.. SnapshotNames.TablesIn(folder)];
            if (SnapshotNames.SlotsIn(folder).Concat(TablesFound).DefaultIfEmpty().Max() is var last and > 0)
                found = new SnapshotDirectory(0, []) { LastSlot = last };
            var stored = SnapshotNames.ReadDirectory(folder);
            if (stored is not null) found = stored with { LastSlot = Math.Max(stored.LastSlot, found?.LastSlot ?? 0) };
            // An earlier run may have failed to make it durable.
            if (stored is null) answer(null);
            else SnapshotNames.WriteDirectory(folder, stored, answer);
        }, failure => done(found, failure));
    }

    public void Save(SnapshotDirectory directory, Action<Exception?> done) =>
        disk.Run(answer => SnapshotNames.WriteDirectory(folder, directory, answer), done);

    public ISlotWriter Write(int slot, int ahead) => new FileWriter(folder, NameOf(slot), slot, disk, options, ahead);

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        // A file that somebody else has deleted can still be read through an old handle.
        if (offset == 0 && _open.Remove(slot.Number, out var old)) old.Dispose();
        if (Try(() => Open(slot).Read(offset, length), out var bytes) is { } failure) done(default, failure);
        else done(bytes, null);
    }

    public void ReadOn(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (offset >= slot.Snapshot.Length)
        {
            done(default, null);
            return;
        }

        (_given, _next) = (_next ?? new SnapshotPiece(options), _given);
        if (Try(() => _given.From(Open(slot), offset), out var bytes) is { } failure)
        {
            done(default, failure);
            return;
        }

        done(bytes, null);
        var end = offset + bytes.Length;
        if (end >= slot.Snapshot.Length) return;
        _next ??= new SnapshotPiece(options);
        // The next request finds a failure again.
        Try(() => _next.From(Open(slot), end), out _);
    }

    public void EndReading() => _given = _next = null;

    public void Delete(int slot, Action<Exception?> done)
    {
        if (_open.Remove(slot, out var file)) file.Dispose();
        disk.Run(answer =>
        {
            folder.Delete(NameOf(slot));
            answer(null);
        }, done);
    }

    public void DeleteStrays(Predicate<int> isStray)
    {
        List<int> slots = [];
        disk.Run(answer =>
        {
            slots.AddRange(SnapshotNames.SlotsIn(folder));
            answer(null);
        }, _ => slots.FindAll(isStray).ForEach(slot => Delete(slot, _ => { })));   // else at the next start
    }

    SnapshotFile Open(SnapshotSlot slot)
    {
        if (_open.TryGetValue(slot.Number, out var open)) return open;
        var name = NameOf(slot.Number);
        return _open[slot.Number] = new SnapshotFile(folder.Open(name), Path.Combine(folder.Path, name), slot);
    }

    static Exception? Try(Func<ReadOnlyMemory<byte>> read, out ReadOnlyMemory<byte> bytes)
    {
        bytes = default;
        try
        {
            bytes = read();
            return null;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return new InvalidDataException(missing.Message, missing);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return failure;
        }
    }
}
