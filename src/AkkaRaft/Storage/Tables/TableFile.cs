namespace AkkaRaft.Storage;

/// <summary>
/// A file with tables on disk, which the snapshot store writes and the state machine reads. It tracks the pinned
/// versions, and records failures on any thread.
/// </summary>
internal sealed class TableFile(int number, IDiskFolder folder, RowFileMode mode, TableCorruption corruption)
    : IDisposable
{
    const int MaxPageRows = 1024;

    readonly IRowFile _rows = folder.OpenRows(SnapshotNames.OfTables(number), mode);
    readonly Dictionary<object, (long Version, int[] Tables)> _pins = [];
    volatile Exception? _fault;
    int _lastTable;

    /// <summary>The number in the file's name: that of the snapshot slot for which it was created.</summary>
    public int Number => number;

    public string Path => System.IO.Path.Combine(folder.Path, SnapshotNames.OfTables(number));

    /// <summary>Distinguishes it from other nodes' files of the same number; 0 until it has a version.</summary>
    public ulong Identity { get; set; }

    /// <summary>The first corruption or failed read of the state machine, even if a handler caught it.</summary>
    public Exception? Fault => _fault;

    public byte[] ReadHead() => corruption.AtStart(number) is { } known ? throw known : _rows.ReadHead() ?? [];

    public Row Find(int table, ReadOnlySpan<byte> key)
    {
        try
        {
            return _rows.Find(table, key);
        }
        catch (Exception failure) when (Record(failure, isMachineRead: true))
        {
            throw;
        }
    }

    /// <summary>Reads in pages of growing size, because many scans need only their first row.</summary>
    public IEnumerable<Row> Scan(int table, KeyRange range, long version = IRowFile.Latest)
    {
        List<Row> page = [];
        for (var (maxRows, hasMore) = (2, !range.IsEmpty); hasMore; maxRows = Math.Min(4 * maxRows, MaxPageRows))
        {
            page.Clear();
            try
            {
                hasMore = _rows.Read(table, range, version, maxRows, page);
            }
            catch (Exception failure) when (Record(failure, isMachineRead: version == IRowFile.Latest))
            {
                throw;
            }

            foreach (var row in page.Where(row => !row.IsTombstone)) yield return row;
            if (hasMore) range = range.After(page[^1].Key);
        }
    }

    public void EndReads()
    {
        try
        {
            _rows.EndReads();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            Record(failure, isMachineRead: true);
        }
    }

    /// <inheritdoc cref="IRowFile.WarmCache" />
    public void WarmCache() => _rows.WarmCache();

    /// <inheritdoc cref="IRowFile.Write" />
    public void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head,
        Action<Exception?> done) => Modify(() => _rows.Write(version, rows, head, done));

    /// <summary>Protects these tables of a version from garbage collection; replaces the holder's last pin.</summary>
    public void Pin(object holder, long version, IEnumerable<int> tables)
    {
        lock (_pins) _pins[holder] = (version, [.. tables]);
    }

    public void Pin(object holder, TableVersion version) =>
        Pin(holder, version.Index, version.Parts.Select(part => part.Id));

    /// <summary>Pins the latest version: the state machine and the next start need it, even without a slot.</summary>
    public void PinLatest(TableVersion version)
    {
        Pin(this, version);
        lock (_pins) _lastTable = version.Parts.Max(part => part.Id);
    }

    public void Unpin(object holder)
    {
        lock (_pins) _pins.Remove(holder);
    }

    /// <inheritdoc cref="IRowFile.CollectGarbage" />
    public bool CollectGarbage()
    {
        HashSet<long> versions;
        HashSet<int> tables;
        lock (_pins)
        {
            if (_lastTable == 0) return false;
            versions = [.. _pins.Values.Select(pin => pin.Version)];
            // A table with a higher id may belong to a committed flush whose outcome is unknown, or was reported as
            // failed.
            tables = [.. _pins.Values.SelectMany(pin => pin.Tables).Where(table => table <= _lastTable)];
        }

        var hasMore = false;
        Modify(() => hasMore = _rows.CollectGarbage(versions, tables));
        return hasMore;
    }

    /// <summary>Removes all bytes of rows that were deleted or replaced up to a version.</summary>
    /// <returns>False while somebody reads an earlier version.</returns>
    public bool TryRewrite(long version)
    {
        lock (_pins)
        {
            if (_pins.Values.Any(pin => pin.Version < version)) return false;
        }

        var hasGarbage = true;
        while (hasGarbage) hasGarbage = CollectGarbage();
        var isDone = false;
        Modify(() => isDone = _rows.TryRewrite(version));
        return isDone;
    }

    /// <returns>The exception to throw.</returns>
    public InvalidDataException Corrupt(string what)
    {
        var found = new InvalidDataException($"{Path} cannot be used: {what}");
        Record(found, isMachineRead: false);
        return found;
    }

    public void Dispose() => _rows.Dispose();

    void Modify(Action change)
    {
        try
        {
            change();
        }
        catch (Exception failure) when (Record(failure, isMachineRead: false))
        {
            throw;
        }
    }

    /// <returns>Always true, for use in an exception filter.</returns>
    bool Record(Exception failure, bool isMachineRead)
    {
        corruption.Record(number, failure);
        if (isMachineRead || corruption.Of(number) is not null) _fault ??= failure;
        return true;
    }
}
