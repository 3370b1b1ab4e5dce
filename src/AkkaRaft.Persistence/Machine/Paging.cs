using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>Cuts rows into pages to bound the work of a query, since commands wait while it runs.</summary>
internal static class Paging
{
    public const int MaxRows = 1024;

    /// <summary>A page's size limit: it then fits one network message, and stays off the large object heap.</summary>
    const int MaxBytes = 60_000;

    /// <summary>For an entry's position and length.</summary>
    const int EntryBytes = 12;

    /// <param name="query">What was asked.</param>
    /// <param name="end">The highest position so far.</param>
    /// <param name="rows">All rows of the query's range, in its direction.</param>
    /// <param name="isWanted">Other rows count as work, but are left out.</param>
    public static Page Take(PageQuery query, long end, IEnumerable<PageEntry> rows, Func<PageEntry, bool> isWanted)
    {
        List<PageEntry> entries = [];
        var (count, bytes) = (0, 0);
        foreach (var row in rows)
        {
            bytes += row.Bytes.Length + EntryBytes;
            if (count++ > 0 && (count > MaxRows || bytes > MaxBytes))
                return new Page(query.IsBackward ? row.Position : row.Position - 1, entries) { End = end };
            if (isWanted(row)) entries.Add(row);
        }

        // A reader may be beyond the end: after a restore, its offset may be that of a lost event.
        var cursor = query.IsBackward ? query.After : Math.Max(query.After, Math.Min(query.Through, end));
        return new Page(cursor, entries) { End = end };
    }
}
