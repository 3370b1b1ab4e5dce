namespace AkkaRaft.Storage;

/// <summary>
/// A file of tables, which the snapshot store writes and the state machine reads. It knows which versions are in use,
/// and notes each failure, whichever thread meets it.
/// </summary>
internal sealed class TableFile(int number, IDiskFolder folder, RowFileMode mode, TableCorruption damage) : IDisposable
{
    const int MaxPageRows = 1024;

    readonly IRowFile _rows = folder.OpenRows(SnapshotNames.OfTables(number), mode);
    readonly Dictionary<object, (long Version, int[] Tables)> _pins = [];
    volatile Exception? _fault;
    int _lastTable;

    /// <summary>That of the slot for which it was created.</summary>
    public int Number => number;

    public string Path => System.IO.Path.Combine(folder.Path, SnapshotNames.OfTables(number));

    /// <summary>Tells it from other nodes' files of the same number; 0 until its first snapshot is whole.</summary>
    public ulong Identity { get; set; }

    /// <summary>Set once it is corrupt, or a read of the state machine has failed, which a handler may hide.</summary>
    public Exception? Fault => _fault;

    public byte[] ReadHead() => damage.AtStart(number) is { } known ? throw known : _rows.ReadHead() ?? [];

    public Row Find(int table, ReadOnlySpan<byte> key)
    {
        try
        {
            return _rows.Find(table, key);
        }
        catch (Exception failure) when (Note(failure, isOfMachine: true))
        {
            throw;
        }
    }

    /// <summary>In pages that grow, since many scans want only their first row.</summary>
    public IEnumerable<Row> Scan(int table, KeyRange range, long version = IRowFile.Latest)
    {
        List<Row> page = [];
        for (var (most, hasMore) = (2, !range.IsEmpty); hasMore; most = Math.Min(4 * most, MaxPageRows))
        {
            page.Clear();
            try
            {
                hasMore = _rows.Read(table, range, version, most, page);
            }
            catch (Exception failure) when (Note(failure, isOfMachine: version == IRowFile.Latest))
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
            Note(failure, isOfMachine: true);
        }
    }

    /// <inheritdoc cref="IRowFile.Write" />
    public void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head,
        Action<Exception?> done)
    {
        try
        {
            _rows.Write(version, rows, head, done);
        }
        catch (Exception failure) when (Note(failure, isOfMachine: false))
        {
            throw;
        }
    }

    /// <summary>Keeps these tables of a version, in place of what the holder has kept so far.</summary>
    public void Pin(object holder, long version, IEnumerable<int> tables)
    {
        lock (_pins) _pins[holder] = (version, [.. tables]);
    }

    public void Pin(object holder, TableVersion version) =>
        Pin(holder, version.Index, version.Parts.Select(part => part.Id));

    /// <summary>The machine and the next start need the latest version, even if no slot has it.</summary>
    public void PinLatest(TableVersion version)
    {
        Pin(this, version);
        lock (_pins) _lastTable = version.Parts.Max(part => part.Id);
    }

    public void Unpin(object holder)
    {
        lock (_pins) _pins.Remove(holder);
    }

    /// <inheritdoc cref="IRowFile.Tidy" />
    public bool Tidy()
    {
        HashSet<long> versions;
        HashSet<int> tables;
        lock (_pins)
        {
            if (_lastTable == 0) return false;
            versions = [.. _pins.Values.Select(pin => pin.Version)];
            // Any higher table may be of a flush that is committed, although its end is not known or was a failure.
            tables = [.. _pins.Values.SelectMany(pin => pin.Tables).Where(table => table <= _lastTable)];
        }

        try
        {
            return _rows.Tidy(versions, tables);
        }
        catch (Exception failure) when (Note(failure, isOfMachine: false))
        {
            throw;
        }
    }

    /// <returns>The exception to throw.</returns>
    public InvalidDataException Corrupt(string what)
    {
        var found = new InvalidDataException($"{Path} cannot be used: {what}");
        Note(found, isOfMachine: false);
        return found;
    }

    public void Dispose() => _rows.Dispose();

    /// <returns>True.</returns>
    bool Note(Exception failure, bool isOfMachine)
    {
        damage.Note(number, failure);
        if (isOfMachine || damage.Of(number) is not null) _fault ??= failure;
        return true;
    }
}
