using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// Slots that are versions in files of tables, beside those that are plain files. Both give the same bytes, so peers,
/// backups and a state machine in memory cannot tell them apart.
/// </summary>
/// <param name="owner">Names the node.</param>
/// <param name="plain">Has the directory, too.</param>
/// <param name="options">With a folder.</param>
/// <param name="disk">Runs the writes.</param>
internal sealed class TableSlots(string owner, FileSlots plain, SnapshotOptions options, DiskIoQueue disk)
    : ISlots, IDisposable
{
    readonly IDiskFolder _folder = options.Folder!;
    readonly SortedDictionary<int, TableFile> _files = [];

    // By slot, from the moment that it is opened until it is deleted.
    readonly Dictionary<int, TableFile> _fileOf = [];
    readonly Dictionary<int, (TableVersion Version, TableStream Stream)> _versions = [];

    // Whether something was released since the running step began.
    readonly Dictionary<TableFile, bool> _tidying = [];

    // The files that an earlier run has left.
    HashSet<int> _found = [];

    // A leader's snapshot may replace all slots of this file, while the machine goes on because its log has it all.
    (long Index, TableFile? File) _machine;

    // Why the newest slot has no version.
    Exception? _unopened;

    public IDiskIoQueue Disk => disk;

    public bool IsBusy => plain.IsBusy;

    public bool OnMessage(object message) => plain.OnMessage(message);

    public void Close() => plain.Close();

    /// <summary>Waits for a write that is still running, so that it cannot reach the node's next run.</summary>
    public void Dispose()
    {
        foreach (var file in _files.Values) file.Dispose();
    }

    public string NameOf(int slot) =>
        _fileOf.TryGetValue(slot, out var file) ? SnapshotNames.OfTables(file.Number) : plain.NameOf(slot);

    public void Load(Action<SnapshotDirectory?, Exception?> done) => plain.Load((found, failure) =>
    {
        _found = [.. plain.TablesFound];
        foreach (var slot in found?.Slots ?? [])
        {
            if (slot.Tables is { File: var named }) Open(slot.Number, named, RowFileMode.Open);
        }

        if (failure is not null || found?.Newest is not { Tables: not null } newest)
        {
            done(found, failure);
            return;
        }

        var file = _fileOf[newest.Number];
        (SnapshotSlot Slot, TableVersion Version)? stored = null;
        disk.Run(answer =>
        {
            stored = TableVersion.Recover(file, newest);
            answer(null);
        }, unopened =>
        {
            _unopened = unopened;
            if (stored is { Version: var version }) OnWritten(newest.Number, version);
            if (stored is not { Slot: var ahead } || ahead == newest) done(found, null);
            else SaveFlushed(found with { Slots = [.. found.Slots.Except([newest]), ahead] }, file, done);
        });
    });

    public void Save(SnapshotDirectory directory, Action<Exception?> done) => plain.Save(directory, done);

    public ISlotWriter Write(int slot, int ahead) => !options.TablesOnDisk ? plain.Write(slot, ahead)
        : new DeferredWriter(slot, start => SnapshotChecksum.HasTables(start.Span) == true
            ? new ImportWriter(slot, ahead, Open(slot, slot, RowFileMode.Create), this)
            : plain.Write(slot, ahead));

    public ISlotWriter Flush(int slot, SnapshotMeta at, TableFlush flush) => new FlushWriter(slot, at, flush,
        flush.File is { } file ? _fileOf[slot] = file : Open(slot, slot, RowFileMode.Create), this);

    public void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (slot.Tables is null) plain.Read(slot, offset, length, done);
        else ReadVersion(slot, stream => stream.Read(offset, length), done);
    }

    public void ReadOn(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (slot.Tables is null) plain.ReadOn(slot, offset, done);
        else ReadVersion(slot, stream => stream.From(offset), done);
    }

    public void EndReading() => plain.EndReading();

    public void Delete(int slot, Action<Exception?> done)
    {
        _versions.Remove(slot);
        if (_fileOf.Remove(slot, out var file)) file.Unpin(slot);
        if (file is not null) Release(file);
        else if (!_files.ContainsKey(slot) && _found.Remove(slot)) DeleteFile(slot);
        plain.Delete(slot, done);
    }

    public void DeleteStrays(Predicate<int> isStray)
    {
        plain.DeleteStrays(isStray);
        // The last run may have ended before it had given all free space back. But the version of an older slot has no
        // pin, and must stay while the directory names it. That slot's deletion releases the file.
        if (_machine.File is { } used && _fileOf.Values.Count(file => file == used) < 2) Release(used);
        foreach (var number in _found.Where(number => isStray(number) && !_files.ContainsKey(number)).Order().ToList())
        {
            _found.Remove(number);
            DeleteFile(number);
        }
    }

    /// <summary>
    /// What a machine with tables on disk takes in place of the snapshot's rows; null for a plain one.
    /// </summary>
    public TableVersion? ForMachine(SnapshotSlot slot) =>
        options.TablesOnDisk ? _versions.GetValueOrDefault(slot.Number).Version : null;

    /// <summary>The machine's state is that of this entry, in this file or in none. It only ever moves ahead.</summary>
    public void OnMachineAt(long index, TableFile? file)
    {
        if (index < _machine.Index) return;
        (var before, _machine) = (_machine.File, (index, file));
        if (before is not null && before != file) Release(before);
    }

    /// <summary>Called within the write that makes a version whole.</summary>
    public byte[] HeadOf(TableVersion version, SnapshotMeta? flushed)
    {
        if (version.File.Identity == 0)
            version.File.Identity = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(owner), (long)version.Checksum) | 1;
        return version.ToHead(flushed);
    }

    public void OnWritten(int slot, TableVersion version)
    {
        _versions[slot] = (version, new TableStream(version, Math.Min(options.RowBytes, options.BlockBytes)));
        version.File.Pin(slot, version);
        version.File.PinLatest(version);
    }

    public void OnFlushed(int slot, TableVersion version, TableFlush flush)
    {
        OnWritten(slot, version);
        OnMachineAt(version.Index, version.File);
        flush.WrittenTo = version.File;
    }

    // The last run may have ended before its commit was synced, and the log is compacted behind this flush from now on.
    void SaveFlushed(SnapshotDirectory directory, TableFile file, Action<SnapshotDirectory?, Exception?> done)
    {
        var (version, _) = _versions[directory.Newest!.Number];
        disk.Run(answer => file.Write(version.Index, [], () => version.ToHead(directory.Newest.Snapshot.Meta), answer),
            unsynced =>
            {
                if (unsynced is not null) done(directory, unsynced);
                else plain.Save(directory, failure => done(directory, failure));
            });
    }

    TableFile Open(int slot, int number, RowFileMode mode) =>
        _fileOf[slot] = _files[number] =
            _files.GetValueOrDefault(number) ?? new TableFile(number, _folder, mode, options.TableDamage);

    // One read may have to pass all the rows that were written after its version.
    void ReadVersion(SnapshotSlot slot, Func<TableStream, ReadOnlyMemory<byte>> read,
        Action<ReadOnlyMemory<byte>, Exception?> done)
    {
        if (!_versions.TryGetValue(slot.Number, out var known))
        {
            done(default, _unopened!);
            return;
        }

        var (file, holder, bytes) = (known.Version.File, new object(), ReadOnlyMemory<byte>.Empty);
        // The slot may be deleted meanwhile, and its missing rows would be taken for corruption.
        file.Pin(holder, known.Version);
        disk.RunBeside(answer =>
        {
            bytes = read(known.Stream);
            answer(null);
        }, failure =>
        {
            file.Unpin(holder);
            if (!_versions.ContainsKey(slot.Number)) Release(file);
            done(bytes, failure is ReadErrorException && options.TableDamage.Of(file.Number) is null
                ? new DoubtfulReadException(failure.Message)
                : failure);
        });
    }

    void Release(TableFile file)
    {
        if (!_files.ContainsKey(file.Number)) return;
        if (file == _machine.File || _fileOf.ContainsValue(file))
        {
            if (_tidying.ContainsKey(file)) _tidying[file] = true;
            else Tidy(file);
            return;
        }

        _files.Remove(file.Number);
        file.Dispose();
        DeleteFile(file.Number);
    }

    // In steps, between which flushes get their turn. After a failure the next flush tries again.
    void Tidy(TableFile file)
    {
        var hasMore = _tidying[file] = false;
        disk.Run(answer =>
        {
            hasMore = file.Tidy();
            answer(null);
        }, _ =>
        {
            if (hasMore || _tidying[file]) Tidy(file);
            else _tidying.Remove(file);
        });
    }

    // After a failure it is a stray, which the next start deletes.
    void DeleteFile(int number) => disk.Run(answer =>
    {
        foreach (var name in SqliteRowFile.NamesOf(SnapshotNames.OfTables(number))) _folder.Delete(name);
        answer(null);
    }, _ => { });
}
