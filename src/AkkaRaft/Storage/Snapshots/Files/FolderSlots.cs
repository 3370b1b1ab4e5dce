namespace AkkaRaft.Storage;

/// <summary>
/// Stores snapshots in a folder. Each has a numbered slot, which is either a plain file (<see cref="FileSlots"/>) or a
/// version in a <see cref="TableFile"/>. Both read as the same bytes, so peers, backups and in-memory state machines
/// see no difference. The "directory" is the stored list of complete slots; a flush writes changed rows as a new
/// version. <paramref name="owner"/> identifies the node.
/// </summary>
internal sealed class FolderSlots(string owner, IDiskFolder folder, SnapshotOptions options, DiskIoQueue disk) : ISlots
{
    readonly FileSlots _plain = new(folder, options, disk);
    readonly SortedDictionary<int, TableFile> _files = [];

    // The table file of each slot, from when the slot is reserved until it is deleted.
    readonly Dictionary<int, TableFile> _fileOf = [];
    readonly Dictionary<int, (TableVersion Version, TableStream Stream)> _versions = [];

    // The files with a garbage collection step in flight, and whether more was released since that step began.
    readonly Dictionary<TableFile, bool> _collecting = [];

    // The numbers of the table files that an earlier run has left.
    HashSet<int> _found = [];

    // The state machine's file is kept even without a slot: a leader's snapshot may replace all its slots, while the
    // state machine continues from its log instead of restoring.
    (long Index, TableFile? File) _machine;

    // Why the table file of the newest slot could not be opened at startup.
    Exception? _openFailure;

    public bool IsBusy => disk.IsBusy;

    public bool OnMessage(object message) => disk.OnMessage(message);

    public void Close()
    {
        disk.IsClosed = true;
        _plain.CloseFiles();
    }

    /// <summary>Waits for a write that is still running, so that it cannot reach the node's next run.</summary>
    public void Dispose()
    {
        Close();
        foreach (var file in _files.Values) file.Dispose();
    }

    public string NameOf(int slot) =>
        _fileOf.TryGetValue(slot, out var file) ? SnapshotNames.OfTables(file.Number) : SnapshotNames.OfSlot(slot);

    public void Load(Action<SnapshotDirectory?, Exception?> done)
    {
        SnapshotDirectory? found = null;
        HashSet<int> tables = [];
        disk.Run(answer =>
        {
            tables = [.. SnapshotNames.TablesIn(folder)];
            if (SnapshotNames.SlotsIn(folder).Concat(tables).DefaultIfEmpty().Max() is var last and > 0)
                found = new SnapshotDirectory(0, []) { LastSlot = last };
            var stored = SnapshotNames.ReadDirectory(folder);
            if (stored is not null) found = stored with { LastSlot = Math.Max(stored.LastSlot, found?.LastSlot ?? 0) };
            // Written again, because an earlier run may have failed to make it durable.
            if (stored is null) answer(null);
            else SnapshotNames.WriteDirectory(folder, stored, answer);
        }, failure =>
        {
            _found = tables;
            foreach (var slot in found?.Slots ?? [])
            {
                if (slot.Tables is { File: var number }) Open(slot.Number, number, RowFileMode.Open);
            }

            if (failure is null && found?.Newest is { Tables: not null } newest) RecoverTables(found, newest, done);
            else done(found, failure);
        });
    }

    public void Save(SnapshotDirectory directory, Action<Exception?> done) =>
        disk.Run(answer => SnapshotNames.WriteDirectory(folder, directory, answer), done);

    public ISlotWriter Write(int slot, int maxUnsynced) => !options.TablesOnDisk ? _plain.Write(slot, maxUnsynced)
        : new DeferredWriter(start => SnapshotFrames.HasTables(start.Span) == true
            ? new ImportWriter(Open(slot, slot, RowFileMode.Create), owner, disk, maxUnsynced, OnWritten)
            : _plain.Write(slot, maxUnsynced));

    public void PrepareFlush(int slot, TableFlush flush) =>
        _fileOf[slot] = flush.File ?? Open(slot, slot, RowFileMode.Create);

    public void Flush(int slot, SnapshotMeta at, TableFlush flush, Action<SnapshotSlot?, Exception?> done)
    {
        var (file, index) = (_fileOf[slot], at.Last.Index.Value);
        TableVersion? version = null;
        disk.Run(answer => file.Write(index, flush.Rows(),
            () => (version = new TableVersion(file, index, flush.Parts)).ToHead(owner, at), answer), failure =>
        {
            if (disk.IsClosed) return;
            if (failure is null)
            {
                OnWritten(slot, version!);
                OnMachineAt(index, file);
                flush.WrittenTo = file;
            }

            done(failure is null ? version!.ToSlot(slot, at) : null, failure);
        });
    }

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (slot.Tables is null) _plain.Read(slot, offset, length, done);
        else ReadVersion(slot, stream => stream.Read(offset, length), done);
    }

    public void ReadSequential(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (slot.Tables is null) _plain.ReadSequential(slot, offset, done);
        else ReadVersion(slot, stream => stream.From(offset), done);
    }

    public void EndSequential() => _plain.EndSequential();

    public TableVersion? TablesOf(SnapshotSlot slot) =>
        options.TablesOnDisk ? _versions.GetValueOrDefault(slot.Number).Version : null;

    public void OnMachineAt(long index, TableFile? file)
    {
        if (index < _machine.Index) return;
        (var before, _machine) = (_machine.File, (index, file));
        if (before == file) return;
        // Not when the file is opened, because the offline tool opens it too, and runs no state machine on it.
        file?.WarmCache();
        if (before is not null) Release(before);
    }

    public void Delete(int slot, Action<Exception?> done)
    {
        _versions.Remove(slot);
        if (_fileOf.Remove(slot, out var file)) file.Unpin(slot);
        if (file is not null) Release(file);
        else if (!_files.ContainsKey(slot) && _found.Remove(slot)) DeleteFile(slot);
        _plain.Delete(slot, done);
    }

    public void DeleteStrays(Predicate<int> isStray)
    {
        _plain.DeleteStrays(isStray);
        // The last run may have ended before it had freed all unused space. But an older slot's version is not pinned
        // after a restart, and must stay while the directory lists it. Deleting that slot then releases the file.
        if (_machine.File is { } used && _fileOf.Values.Count(file => file == used) < 2) Release(used);
        foreach (var number in _found.Where(number => isStray(number) && !_files.ContainsKey(number)).Order().ToList())
        {
            _found.Remove(number);
            DeleteFile(number);
        }
    }

    public void Purge(LogIndex index, IReadOnlyList<SnapshotSlot> kept, Action<string?, Exception?> done)
    {
        var (newest, numbers) = (kept.Max(slot => slot.Number), kept.Select(slot => slot.Number).ToList());
        var files = numbers.Select(_fileOf.GetValueOrDefault).OfType<TableFile>().Distinct().ToList();
        string? obstacle = null;
        disk.Run(() =>
        {
            // Whatever is being written now has a higher number, and a later state.
            var others = SnapshotNames.SlotsIn(folder).Except(numbers).Where(slot => slot < newest)
                .Select(SnapshotNames.OfSlot)
                .Concat(SnapshotNames.TablesIn(folder).Except(files.Select(file => file.Number))
                    .Where(file => file < newest).Select(SnapshotNames.OfTables));
            if (others.FirstOrDefault() is { } other)
                obstacle = $"It waits until {Path.Combine(folder.Path, other)} is deleted.";
            else if (!files.TrueForAll(file => file.TryRewrite(index.Value)))
                obstacle = "It waits for a long query or a state check that reads older rows.";
        }, failure => done(obstacle, failure));
    }

    void RecoverTables(SnapshotDirectory found, SnapshotSlot newest, Action<SnapshotDirectory?, Exception?> done)
    {
        var file = _fileOf[newest.Number];
        (SnapshotSlot Slot, TableVersion Version)? stored = null;
        disk.Run(() => stored = TableVersion.Recover(file, newest), failure =>
        {
            _openFailure = failure;
            if (stored is { Version: var version }) OnWritten(newest.Number, version);
            if (stored is not { Slot: var ahead } || ahead == newest) done(found, null);
            else AdoptFlush(found with { Slots = [.. found.Slots.Except([newest]), ahead] }, file, done);
        });
    }

    // The file has a flush that the directory does not list. The last run may have ended before that commit was synced,
    // and the log will now be compacted up to it. So the head is written again first.
    void AdoptFlush(SnapshotDirectory directory, TableFile file, Action<SnapshotDirectory?, Exception?> done)
    {
        var (version, meta) = (_versions[directory.Newest!.Number].Version, directory.Newest.Snapshot.Meta);
        disk.Run(answer => file.Write(version.Index, [], () => version.ToHead(owner, meta), answer), unsynced =>
        {
            if (unsynced is not null) done(directory, unsynced);
            else Save(directory, failure => done(directory, failure));
        });
    }

    void OnWritten(int slot, TableVersion version)
    {
        _versions[slot] = (version, new TableStream(version, Math.Min(options.RowBytes, options.BlockBytes)));
        version.File.Pin(slot, version);
        version.File.PinLatest(version);
    }

    TableFile Open(int slot, int number, RowFileMode mode) =>
        _fileOf[slot] = _files[number] =
            _files.GetValueOrDefault(number) ?? new TableFile(number, folder, mode, options.Corruption);

    // Reads on the reader child, because it may have to skip all the rows that were written after its version.
    void ReadVersion(SnapshotSlot slot, Func<TableStream, ReadOnlyMemory<byte>> read,
        Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (!_versions.TryGetValue(slot.Number, out var known))
        {
            done(default, _openFailure!);
            return;
        }

        var (file, holder, bytes) = (known.Version.File, new object(), ReadOnlyMemory<byte>.Empty);
        // If the slot were deleted during the read, its missing rows would look like corruption.
        file.Pin(holder, known.Version);
        disk.RunRead(() => bytes = read(known.Stream), failure =>
        {
            file.Unpin(holder);
            if (!_versions.ContainsKey(slot.Number)) Release(file);
            done(bytes, failure is ReadErrorException && options.Corruption.Of(file.Number) is null
                ? new TransientReadException(failure.Message)
                : failure);
        });
    }

    // Collects the file's garbage if a slot or the state machine still uses it, and otherwise deletes it.
    void Release(TableFile file)
    {
        if (!_files.ContainsKey(file.Number)) return;
        if (file == _machine.File || _fileOf.ContainsValue(file))
        {
            if (_collecting.ContainsKey(file)) _collecting[file] = true;
            else CollectGarbage(file);
            return;
        }

        _files.Remove(file.Number);
        file.Dispose();
        DeleteFile(file.Number);
    }

    // In bounded steps, so that flushes can run between them. After a failure, the next flush causes a retry.
    void CollectGarbage(TableFile file)
    {
        var hasMore = _collecting[file] = false;
        disk.Run(() => hasMore = file.CollectGarbage(), _ =>
        {
            if (hasMore || _collecting[file]) CollectGarbage(file);
            else _collecting.Remove(file);
        });
    }

    // After a failure the file is a stray, which the next start deletes.
    void DeleteFile(int number) =>
        disk.Run(() => Array.ForEach(SqliteRowFile.NamesOf(SnapshotNames.OfTables(number)), folder.Delete), _ => { });
}
