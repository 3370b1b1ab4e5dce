using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The rows of a table. In memory they are one tree. From the first flush on, they are layered as in an LSM tree: a
/// write buffer with tombstones, over the buffer that is being flushed, over the file.
/// </summary>
/// <remarks>
/// The file's latest rows are read while another thread commits a flush. That is safe, because the frozen buffer
/// shadows each key that the flush changes, and is dropped only after the commit.
/// </remarks>
internal class TableRows
{
    /// <summary>The memory that a row in a tree takes besides its bytes.</summary>
    const int RowOverhead = 48;

    /// <summary>Skipping fewer tombstones is cheaper than recording an empty range.</summary>
    const int ManyTombstones = 16;

    RowTree _recent = new();
    RowTree? _flushing;
    TableFile? _file;
    FileLookups? _lookups;
    EmptyRanges? _empty;

    // Set in a copy that a long query reads.
    FrozenView? _view;

    // An exclusive upper bound of the keys in the lower layers, so that ascending keys need no lookup there.
    byte[] _end = [];

    // Caches the last lookup in the lower layers: a handler often writes the key that it has just read.
    Row _lastRead;
    Row _lastPut;
    long _replacedBytes;
    int _flushes;
    ulong _sum;

    public long Count { get; protected set; }

    /// <summary>The total size of the rows.</summary>
    public long Bytes { get; protected set; }

    /// <summary>
    /// The memory of the write buffer, plus the size of the rows that it replaces: a flush copies those for the readers
    /// of older versions.
    /// </summary>
    public virtual long BufferedBytes => _recent.Bytes + (RowOverhead * _recent.Count) + _replacedBytes;

    /// <summary>The table's number in the file; 0 before its first flush.</summary>
    public int Id { get; protected set; }

    /// <summary>The row that was written last, for the <see cref="RowAudit"/>. It may be gone by now.</summary>
    public virtual Row LastPut => _lastPut;

    /// <summary>Likewise, the last row that a handler could not read.</summary>
    public virtual Row LastUnreadable { get; set; }

    /// <summary>If set, it gets the key of each row that is put. A fork has none.</summary>
    public RecentKeys? Recorder { get; set; }

    public static TableRows In(TableFile file, TablePart part) => new()
    {
        _file = file, Id = part.Id, _sum = part.Sum, Count = part.Count, Bytes = part.Bytes,
        _end = file.Scan(part.Id, KeyRange.All with { IsDescending = true }).Select(row => KeyRange.Successor(row.Key))
            .FirstOrDefault() ?? throw file.Corrupt($"its table {part.Id} has none of its {part.Count} rows"),
    };

    /// <returns>The key's row, or the default if it has none.</returns>
    public virtual Row Find(ReadOnlySpan<byte> key) => Visible(_recent.Find(key), key);

    /// <param name="row">The new row.</param>
    /// <param name="packs">Whether it may be packed, which does not pay if it is likely to be rolled back.</param>
    /// <returns>The row that it replaces, or the default.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public Row Put(Row row, bool packs = false)
    {
        // A write buffer is dropped too soon to be worth packing.
        var old = Overlay(_lastPut = row, packs && Id == 0);
        if (!old.Exists) _empty?.Fill(row.Key);
        Recorder?.Add(row.Key);
        Account(row, 1);
        Account(old, -1);
        return old;
    }

    /// <returns>The removed row, or the default.</returns>
    public Row Remove(ReadOnlySpan<byte> key)
    {
        var old = MayBeBelow(key) ? Find(key) : _recent.Remove(key);
        if (old.Exists && MayBeBelow(key)) Overlay(Row.Of(key, Row.Removed, []));
        Account(old, -1);
        return old;
    }

    /// <summary>Enumerates the rows as they were when the enumeration began.</summary>
    public virtual IEnumerable<Row> Scan(KeyRange range) =>
        _view is null ? Scan(range, isFrozen: true) : ScanView(range);

    /// <summary>
    /// Enumerates a few rows in ascending order, for a caller that writes nothing meanwhile. Unlike a scan, it does not
    /// make the next write copy a path of the tree.
    /// </summary>
    public virtual IEnumerable<Row> Seek(KeyRange range) =>
        _view is not null ? ScanView(range) : Id == 0 ? SeekInMemory(range) : Scan(range, isFrozen: false);

    IEnumerable<Row> SeekInMemory(KeyRange range)
    {
        for (var row = _recent.FirstFrom(range.From); row.Exists && range.Has(row.Key);
            row = _recent.FirstFrom(KeyRange.Successor(row.Key))) yield return row;
    }

    // Several threads may read a view, so it has no empty ranges.
    IEnumerable<Row> ScanView(KeyRange range)
    {
        foreach (var row in Peek().WithTombstones(range))
        {
            _view!.RequireOpen();
            if (!row.IsTombstone) yield return row;
        }
    }

    IEnumerable<Row> Scan(KeyRange range, bool isFrozen)
    {
        var (skipped, hasFound, flushes) = (0, false, _flushes);
        foreach (var row in (isFrozen ? Freeze() : Peek()).WithTombstones(_empty?.Narrow(range) ?? range))
        {
            if (row.IsTombstone)
            {
                skipped++;
                continue;
            }

            // Only before the first row: afterwards the caller may have written.
            if (!hasFound && skipped >= ManyTombstones) (_empty ??= new()).Add(range.Before(row.Key));
            hasFound = true;
            yield return row;
            if (_flushes != flushes)
                throw Misuse.Error("An enumeration of a table on disk was continued after its handler "
                    + "had ended, and its rows are no longer kept. Finish it in the handler, or use Page.");
        }

        if (!hasFound && skipped >= ManyTombstones) (_empty ??= new()).Add(range);
    }

    /// <param name="version">The last flush's version, if the image is read during later flushes.</param>
    public virtual RowImage Freeze(long version = IRowFile.Latest) => Over(_recent.Freeze(), version);

    /// <inheritdoc cref="RowTree.Peek" />
    public virtual RowImage Peek() => Over(_recent.Peek(), IRowFile.Latest);

    RowImage Over(RowTree.Frozen recent, long version)
    {
        var (file, id, end, view) = (_file, Id, _end, _view);
        return new RowImage(Count, recent, _flushing?.Freeze(), file is null ? null
            : range => range.From.AsSpan().SequenceCompareTo(end) >= 0 ? []
                : view?.Scan(file, id, range) ?? file.Scan(id, range, version));
    }

    /// <summary>A copy in constant time. Both share the lower layers, so only one of them may be flushed.</summary>
    public virtual TableRows Fork()
    {
        var fork = (TableRows)MemberwiseClone();
        (fork._recent, fork._empty, fork._lookups, fork.Recorder) = (_recent.Fork(), null, null, null);
        return fork;
    }

    /// <summary>A read-only copy in constant time, which stays valid during later flushes.</summary>
    public TableRows CopyFor(FrozenView view)
    {
        var copy = Fork();
        (copy._view, copy._flushing) = (view, copy._flushing?.Fork());
        return copy;
    }

    /// <summary>Freezes the write buffer. If the last flush failed, its buffer is merged in.</summary>
    /// <returns>The table after the flush, and the rows and tombstones to write.</returns>
    public (TablePart Part, RowTree.Frozen Changes) BeginFlush(Func<int> nextId, byte[] header)
    {
        var recent = _recent.Freeze();
        if (Id == 0)
        {
            Id = nextId();
            foreach (var row in recent.Scan()) _sum += SnapshotChecksum.OfMessage(row.Bytes);
        }

        if (recent.Scan(from: _end, isDescending: true).FirstOrDefault() is { Exists: true } last)
            _end = KeyRange.Successor(last.Key);
        if (_flushing is null) _flushing = _recent;
        else foreach (var row in recent.Scan()) _flushing.Put(row);
        (_recent, _lastRead, _replacedBytes, _flushes) = (new RowTree(), default, 0, _flushes + 1);
        return (new TablePart(Id, header, Count, Bytes, _sum), _flushing.Freeze());
    }

    public void EndFlush(TableFile file)
    {
        if (_flushing is not null) (_file, _flushing, _lookups) = (file, null, null);
    }

    bool MayBeBelow(ReadOnlySpan<byte> key) => key.SequenceCompareTo(_end) < 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    Row Overlay(Row row, bool packs = false)
    {
        var buffered = _recent.Put(row, packs);
        var old = Visible(buffered, row.Key);
        if (old.Exists && !buffered.Exists) _replacedBytes += old.Bytes.Length;
        return old;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    Row Visible(Row recent, ReadOnlySpan<byte> key)
    {
        var row = recent.Exists || !MayBeBelow(key) ? recent : Below(key);
        return row.IsTombstone ? default : row;
    }

    Row Below(ReadOnlySpan<byte> key)
    {
        // Read once, because a handler may look up rows on several threads.
        if (_lastRead is var last && last.Exists && last.Key.SequenceEqual(key)) return last;
        var row = _flushing?.Find(key) ?? default;
        if (!row.Exists && _file is not null)
            row = _view?.Scan(_file, Id, new KeyRange([.. key], KeyRange.Successor(key))).FirstOrDefault()
                ?? (_lookups ??= new FileLookups(_file, Id)).Find(key);
        return _lastRead = row.Exists ? row : Row.Of(key, Row.Removed, []);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    void Account(Row row, int sign)
    {
        if (!row.Exists) return;
        Count += sign;
        Bytes += sign * (long)row.Bytes.Length;
        if (Id != 0) _sum += (ulong)sign * SnapshotChecksum.OfMessage(row.Bytes);
    }
}
