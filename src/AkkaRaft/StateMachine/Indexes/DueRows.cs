using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>Hides from handlers the rows whose time has come, and that expiry has not removed yet.</summary>
/// <remarks>
/// A write may replace such a row, so only this build's own selector decides, as it does for a removal. The expiry's
/// entries merely tell which rows need not be asked. Any thread of a handler may read.
/// </remarks>
internal sealed class DueRows(TableStore store, IndexSet indexes, ApplyScope scope)
{
    /// <summary>It is set before the first handler runs.</summary>
    public StartMachine? Start { get; set; }

    /// <summary>The node's wall clock without its known skew, in UTC ticks.</summary>
    public long ClockTime => Start!.Time.GetUtcNow().UtcTicks - Start.Activity.ClockSkew.Ticks;

    bool IsInStep => scope.View is null && scope is { Migration: not null } or { IsRunning: true, IsUpgrade: true };

    [SuppressMessage("Design", "CA1031", Justification = "A row for which the selector fails never expires.")]
    public static bool IsDue(IndexDefinition expiry, object? value, long now)
    {
        try
        {
            return value is not null && expiry.Select(value) is DateTimeOffset time && time.UtcTicks <= now;
        }
        catch (Exception cause) when (!ProcessFaults.IsOutOfMemory(cause))
        {
            return false;
        }
    }

    /// <summary>A row with a member that this build lacks is not hidden: that member may say that it stays.</summary>
    public static bool Hides(IndexDefinition expiry, RowTrial read, long now) =>
        read.Unknown is null && IsDue(expiry, read.Value, now);

    /// <summary>The time up to which the caller finds no row of the table; null if it finds all.</summary>
    /// <remarks>
    /// It is fixed for a run, so that no row vanishes between two reads. The entry's time is right even before the node
    /// has noticed a jump of its clock, but it stays ahead after all clocks were. So the earlier of the two counts.
    /// </remarks>
    public long? CutoffOf(StoredTable table)
    {
        if (table.Indexes?.Expiry is null || Start is null || IsInStep) return null;
        var run = HandlerRun.Current;
        if (run?.Cutoff is { } known) return known;
        var now = Math.Min(ClockTime, scope.Entry?.Time.UtcTicks ?? long.MaxValue);
        return run?.FixCutoff(now) ?? now;
    }

    /// <returns>The row, or the default if it is due.</returns>
    public Row Present(StoredTable table, Row row) =>
        row.Exists && CutoffOf(table) is { } now && IsDue(table, row, now) ? default : row;

    /// <summary>Leaves the due rows out of a scan of a usable table.</summary>
    public IEnumerable<Row> Present(StoredTable table, IEnumerable<Row> rows) =>
        CutoffOf(table) is { } now && Candidates(table, now).Any() ? rows.Where(row => !IsDue(table, row, now)) : rows;

    /// <summary>Leaves the due rows out of a scan of an index of a usable table.</summary>
    public IEnumerable<Row> PresentEntries(StoredTable table, IEnumerable<Row> entries) =>
        CutoffOf(table) is { } now && Candidates(table, now).Any()
            ? entries.Where(entry => !IsDue(table, store.Find(table, IndexDefinition.RowKeyOf(entry)), now))
            : entries;

    /// <summary>The number of rows of a usable table that are not due.</summary>
    public long Count(StoredTable table) => table.Rows.Count
        - (CutoffOf(table) is { } now ? Candidates(table, now).LongCount(row => IsDue(table, row, now)) : 0);

    public bool IsOfDueRow(IndexDefinition index, Row entry) =>
        CutoffOf(index.Owner.Table) is { } now && IsDue(index.Owner.Table, RowOf(index.Owner.Table, entry), now);

    /// <summary>Removes the due rows that have a key, so that no stored rows share it if one is revived.</summary>
    public void Free(IndexDefinition index, ReadOnlySpan<byte> key)
    {
        var table = index.Owner.Table;
        foreach (var entry in index.Entries.Rows.Seek(KeyRange.Of(key)).Where(one => IsOfDueRow(index, one)).ToList())
        {
            var row = RowOf(table, entry);
            indexes.Writer.BeforeRemove(table, row.Key);
            store.Write(WriteKind.Remove, table, row);
        }
    }

    static Row RowOf(StoredTable table, Row entry) => table.Rows.Find(IndexDefinition.RowKeyOf(entry));

    // An unreadable row stays, and fails the handler that reads it. So that no change is lost, a row also stays for the
    // command that has written it, which may still hold its object and extend its life.
    bool IsDue(StoredTable table, Row row, long now)
    {
        HandlerRun.Current?.Check();
        return row.Exists && scope.Transaction?.HasWritten(table, row) != true
            && Hides(table.Indexes!.Expiry!, store.TryRead(table, row), now);
    }

    // Until the expiry is built, any row may be due.
    IEnumerable<Row> Candidates(StoredTable table, long now)
    {
        var expiry = table.Indexes!.Expiry!;
        return !indexes.Reader.IsReady(expiry) ? table.Rows.Seek(KeyRange.All)
            : store.Usable(expiry.Entries).Rows.Seek(KeyRange.All)
                .TakeWhile(entry => IndexReporter.TimeOf(entry.Key) <= now).Select(entry => RowOf(table, entry));
    }
}
