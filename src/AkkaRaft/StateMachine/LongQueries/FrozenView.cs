using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The state at one index, for a long query. Any thread may read it while the machine applies further entries, until
/// the view is closed.
/// </summary>
internal sealed class FrozenView
{
    readonly long _diskVersion;
    readonly TableFile? _pinned;
    volatile Dictionary<StoredTable, StoredTable>? _tables;

    /// <summary>Freezes the state, on the machine's thread. The time does not depend on the number of rows.</summary>
    public FrozenView(TableStore store, ReplicatedState state)
    {
        (_diskVersion, _pinned) = (store.Disk?.Version ?? 0, store.Disk?.Pin(this));
        _tables = store.All.ToDictionary(table => table, table => table.CopyFor(this, store.WhyUnusable(table)));
        Indexes = store.Indexes.Tables.ToDictionary(table => table, store.Indexes.Catalog.StateOf);
        State = state.CopyOfPosition();
        Run = new HandlerRun { View = this };
        // By a later time, a row would be due whose life a command has extended meanwhile.
        if (Indexes.Count > 0) Run.FixCutoff(store.Indexes.Due.ClockTime);
    }

    /// <inheritdoc cref="ReplicatedState.CopyOfPosition" />
    public ReplicatedState State { get; }

    public IReadOnlyDictionary<TableIndexes, IndexState> Indexes { get; }

    /// <summary>The run that reads it. A failed read fails that run.</summary>
    public HandlerRun Run { get; }

    /// <inheritdoc cref="ApplyScope.Reads" />
    public ReadRecorder? Reads { get; set; }

    /// <summary>The frozen copy of a declared table.</summary>
    public StoredTable Of(StoredTable live) => (_tables ?? throw Closed())[live];

    /// <summary>Call it after a read: the file may have lost this version meanwhile.</summary>
    public void RequireOpen()
    {
        if (_tables is null) throw Closed();
    }

    public IEnumerable<Row> Scan(TableFile file, int table, KeyRange range)
    {
        using var rows = file.Scan(table, range, _diskVersion).GetEnumerator();
        while (MoveNext(rows)) yield return rows.Current;
    }

    /// <summary>Frees the rows, so that a scan ends at its next one. Any thread may call it, also repeatedly.</summary>
    public void Close()
    {
        _tables = null;
        _pinned?.Unpin(this);
    }

    Exception Closed() => Run.Fail(Misuse.Error("A table was read after its LongQuery had ended."));

    bool MoveNext(IEnumerator<Row> rows)
    {
        try
        {
            var hasRow = rows.MoveNext();
            RequireOpen();
            return hasRow;
        }
        catch (Exception cause)
        {
            Run.Fail(cause);
            throw;
        }
    }
}
