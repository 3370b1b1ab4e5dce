using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Collects the <see cref="ReadSet"/> of one run of a watched query. Any of its threads may read.</summary>
internal sealed class ReadRecorder
{
    /// <summary>Further reads count as reads of their whole tables, which bounds the memory of a set.</summary>
    public const int MaxRanges = 256;

    readonly Lock _lock = new();
    readonly List<Read> _reads = [];
    readonly List<string> _wholeTables = [];
    bool _isEverything;

    public void AddKey(StoredTable table, ReadOnlySpan<byte> key)
    {
        lock (_lock)
        {
            if (HasRoomFor(table.Name)) _reads.Add(new Read(table.Name, new([.. key], KeyRange.Successor(key))));
        }
    }

    public void AddTable(StoredTable table)
    {
        lock (_lock)
        {
            if (!_wholeTables.Contains(table.Name)) _wholeTables.Add(table.Name);
        }
    }

    public void AddEverything() => _isEverything = true;

    /// <summary>Passes a scan's rows on. It counts up to the last row taken, or to its end if it finishes.</summary>
    public IEnumerable<Row> AddScan(StoredTable table, KeyRange range, IEnumerable<Row> rows)
    {
        var read = new Read(table.Name, range);
        lock (_lock)
        {
            if (HasRoomFor(table.Name)) _reads.Add(read);
        }

        foreach (var row in rows)
        {
            read.StoppedAt = row;
            yield return row;
            read.StoppedAt = default;
        }
    }

    public ReadSet ToReadSet()
    {
        if (_isEverything) return ReadSet.Everything;

        lock (_lock)
        {
            var whole = _wholeTables.Select(table => new ReadRange(table, KeyRange.All.From, KeyRange.All.To));
            var parts = _reads.Where(read => !_wholeTables.Contains(read.Table)).Select(read => read.ToRange());
            return new ReadSet([.. whole, .. parts]);
        }
    }

    bool HasRoomFor(string table)
    {
        if (_wholeTables.Contains(table)) return false;

        if (_reads.Count < MaxRanges) return true;

        _wholeTables.Add(table);
        return false;
    }

    sealed class Read(string table, KeyRange range)
    {
        public string Table => table;

        /// <summary>The last row of a scan that the handler has not continued; else the default.</summary>
        public Row StoppedAt { get; set; }

        public ReadRange ToRange()
        {
            if (!StoppedAt.Exists) return new(table, range.From, range.To);

            return range.IsDescending
                ? new(table, [.. StoppedAt.Key], range.To)
                : new(table, range.From, KeyRange.Successor(StoppedAt.Key));
        }
    }
}
