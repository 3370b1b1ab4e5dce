using System.Buffers.Binary;
using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A simulated file of a state machine's tables, which outlives its process: an immutable sorted map for each version.
/// A commit takes time, may fail, and is atomic across a crash. Reading what <see cref="IRowFile.CollectGarbage"/> may
/// have deleted fails the run.
/// </summary>
internal sealed class SimulatedRows(SimulatedFolder folder, SimulationRandom random)
{
    readonly RowTree _latest = new();

    // The rows are null once a version has been released.
    readonly List<(long Version, RowTree.Frozen? Rows)> _versions = [];
    readonly HashSet<int> _deletedTables = [];
    readonly Dictionary<byte[], Corruption> _corrupt = new(ReferenceEqualityComparer.Instance);
    byte[]? _head;

    public bool IsCorrupt => _corrupt.Count > 0;

    public long RowsRead { get; private set; }

    /// <summary>Corrupts one of its latest rows, as the checksum of a real one would show it.</summary>
    public void Corrupt(int position, Corruption how)
    {
        List<Row> rows = [.. _latest.Freeze().Scan()];
        _corrupt[rows[position % rows.Count].Bytes] = how;
    }

    /// <summary>Undoes <see cref="Corrupt"/>, as if the faults had been transient.</summary>
    public void Heal() => _corrupt.Clear();

    public bool Keeps(long version) => _versions.FindLast(known => known.Version <= version).Rows is not null;

    /// <summary>Whether a row of any version that is kept has these bytes.</summary>
    public bool Contains(byte[] bytes) =>
        _versions.SelectMany(known => known.Rows?.Scan() ?? [])
            .Any(row => !_deletedTables.Contains(TableOf(row)) && row.Bytes.AsSpan().IndexOf(bytes) >= 0);

    static byte[] KeyOf(int table, ReadOnlySpan<byte> key)
    {
        byte[] stored = [0, 0, 0, 0, .. key];
        BinaryPrimitives.WriteInt32BigEndian(stored, table);
        return stored;
    }

    static int TableOf(Row stored) => BinaryPrimitives.ReadInt32BigEndian(stored.Key);

    RowTree.Frozen RowsOf(int table, long version)
    {
        var rows = _versions.FindLast(known => known.Version <= version).Rows;
        if (rows is null || _deletedTables.Contains(table))
            Invariant.Broken($"table {table} is read in version {version}, which nobody has kept");
        return rows;
    }

    Row Checked(Row stored) => !stored.Exists ? stored
        : !_corrupt.TryGetValue(stored.Bytes, out var how)
            ? Row.Of(stored.Key[sizeof(int)..], stored.Form, stored.Value.Span)
        : how == Corruption.ReadError ? throw new ReadErrorException("The simulated disk failed to read a row.")
        : throw new InvalidDataException("a simulated row has a wrong checksum");

    void Commit(long version, List<Row> rows, byte[]? head)
    {
        Invariant.Holds(_versions is not [.., var last] || last.Version <= version);
        foreach (var row in rows)
        {
            Invariant.Holds(!_deletedTables.Contains(TableOf(row)));
            if (row.IsTombstone) _latest.Remove(row.Key);
            else _latest.Put(row);
        }

        _versions.Add((version, _latest.Freeze()));
        _head = head ?? _head;
    }

    void Tidy(IReadOnlySet<long> versions, IReadOnlySet<int>? tables)
    {
        var kept = versions.Append(IRowFile.Latest)
            .Select(version => _versions.FindLastIndex(known => known.Version <= version)).ToHashSet();
        for (var position = 0; position < _versions.Count; position++)
        {
            if (!kept.Contains(position)) _versions[position] = (_versions[position].Version, null);
        }

        if (tables is null) return;
        _deletedTables.UnionWith(Enumerable.Range(1, tables.Max()).Except(tables));
        foreach (var row in _latest.Freeze().Scan().Where(row => _deletedTables.Contains(TableOf(row))))
            _latest.Remove(row.Key);
    }

    void Write(long version, List<Row> rows, byte[]? head, Func<bool> isOpen, Action<Exception?> done) =>
        folder.Run(() =>
    {
        var fails = folder.Fails() || !isOpen();
        if (!fails || (isOpen() && random.Chance(0.5))) Commit(version, rows, head);
        // The process may end between the commit and its answer.
        folder.Run(() => done(fails ? new IOException("The simulated disk failed to commit.") : null));
    });

    /// <summary>The file as one process has it open. <c>file</c> is null if it is gone.</summary>
    internal sealed class Handle(SimulatedRows? file) : IRowFile
    {
        bool _isClosed;

        SimulatedRows File => _isClosed ? throw new IOException("The simulated file of tables is closed.")
            : file ?? throw new InvalidDataException("the simulated file of tables is gone");

        public byte[]? ReadHead() => File._head;

        public Row Find(int table, ReadOnlySpan<byte> key) =>
            File.Checked(File.RowsOf(table, IRowFile.Latest).Find(KeyOf(table, key)));

        public bool Read(int table, KeyRange range, long version, int most, List<Row> page)
        {
            var before = page.Count;
            page.AddRange(File.RowsOf(table, version)
                .Scan(KeyOf(table, range.From), KeyOf(table, range.To), range.IsDescending).Take(most)
                .Select(File.Checked));
            File.RowsRead += page.Count - before;
            return page.Count - before == most;
        }

        public void EndReads()
        {
        }

        public void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head,
            Action<Exception?> done) => File.Write(version,
            [.. rows.Select(one => Row.Of(KeyOf(one.Table, one.Row.Key), one.Row.Form, one.Row.Value.Span))], head(),
            () => !_isClosed, done);

        public bool CollectGarbage(IReadOnlySet<long> versions, IReadOnlySet<int> tables)
        {
            File.Tidy(versions, tables);
            return false;
        }

        public bool TryRewrite(long version)
        {
            // It has no unused parts. A later read of an earlier version fails the run. The rows of this version may
            // have been written under an earlier one, as those of an installed snapshot are.
            File.Tidy(File._versions.Select(known => known.Version).Where(known => known > version)
                .Append(version).ToHashSet(), tables: null);
            return true;
        }

        public void Dispose() => _isClosed = true;
    }
}
