using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Says which background work is due, and describes the indexes for operators. It runs no selector.</summary>
internal sealed class IndexReporter(IndexSet indexes, TimeProvider time)
{
    const int MaxNamed = 3;

    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>The table whose pass is most urgent, if any.</summary>
    public TableIndexes? NextPass => indexes.Tables
        .Where(table => MayTry(table.Findings.PassHalt) && indexes.Pass.NeedOf(table) != PassNeed.None)
        .MaxBy(table => (indexes.Pass.NeedOf(table), -table.Table.Rows.Count));

    /// <summary>The table with the row that expires first, if any.</summary>
    public TableIndexes? NextExpiry => indexes.Tables.Select(table => (Table: table, Due: DueOf(table)))
        .Where(each => each.Due is not null).OrderBy(each => each.Due).Select(each => each.Table).FirstOrDefault();

    /// <summary>The UTC ticks in the key of an expiry's entry.</summary>
    public static long TimeOf(ReadOnlySpan<byte> key) => ((DateTime)KeyEncoding.Read(ref key)!).Ticks;

    public IndexReport Report(long leadership)
    {
        indexes.UseFindingsOf(leadership);
        foreach (var table in indexes.Tables) table.Findings.Refresh();
        var report = new IndexReport(leadership, [.. indexes.All.Select(StatusOf)]);
        return leadership == 0 ? report : report with
        {
            Need = NextPass is { } next ? indexes.Pass.NeedOf(next) : PassNeed.None,
            IsBuilding = indexes.Tables.Exists(
                table => table.Findings.PassHalt is null && indexes.Pass.NeedOf(table) == PassNeed.Build),
            NextExpiry = indexes.Tables.Min(DueOf),
            Problem = indexes.All.SelectMany(ProblemsOf).Take(MaxNamed).ToList() is [_, ..] problems
                ? string.Join(" Also, ", problems)
                : null,
        };
    }

    bool MayTry(IndexHalt? halt) => halt is null || time.GetElapsedTime(halt.At) >= RetryInterval;

    long? DueOf(TableIndexes table) => table.Expiry is { } index && !IsHeld(index) && MayTry(table.Findings.ExpiryHalt)
        && index.Entries.Rows.Seek(KeyRange.All).FirstOrDefault() is { Exists: true } first
        ? TimeOf(first.Key)
        : null;

    bool IsHeld(IndexDefinition index) => index.Kind == RaftIndexKind.Expiry && indexes.Catalog.IsExpiryHeld;

    RaftIndexStatus StatusOf(IndexDefinition index)
    {
        var (table, rows) = (indexes.Catalog.StateOf(index.Owner), index.Owner.Table.Rows.Count);
        var isReady = rows == 0 || table.IsReady(index);
        var done = table.IsAsDeclared ? table.Record!.Pass?.Rows ?? 0 : 0;
        return new RaftIndexStatus(index.Owner.Name, index.Name, index.Kind)
        {
            IsReady = isReady,
            Percent = isReady ? 100 : (int)Math.Min(99, 100 * done / rows),
            Entries = index.Entries.Rows.Count,
            Bytes = index.Entries.Rows.Bytes + (index.Owner.Reverse.Rows.Bytes / index.Owner.All.Count),
            Duplicates = index.Owner.Findings.DuplicatesIn(index).Count,
            UnindexedRows = index.Owner.Findings.UnindexedIn(index).Count,
            IsHeld = IsHeld(index),
        };
    }

    // The texts have no counts, because each new text is logged.
    IEnumerable<string> ProblemsOf(IndexDefinition index)
    {
        var found = index.Owner.Findings;
        if (index == index.Owner.All[0] && found.PassHalt is { } pass)
            yield return $"the indexes of \"{index.Owner.Name}\" cannot be built or verified. {pass.Why}";
        if (index.Kind == RaftIndexKind.Expiry && found.ExpiryHalt is { } expiry)
            yield return $"{index} has stopped. {expiry.Why}";
        if (IsHeld(index))
            yield return $"{index} is held after a restore or recovery. Resume it with akkaraft holds release expiry.";
        if (found.DuplicatesIn(index) is [_, ..] keys)
            yield return $"{index} is unique, but several older rows share a key, such as "
                + QuotedError.Short(string.Join(", ", keys.Take(MaxNamed).Select(key => KeyText.Of(key))))
                + ". A lookup of such a key fails. Change or remove all but one of its rows, which All(key) lists.";
        if (found.UnindexedIn(index) is [var why, ..]) yield return $"{index} lacks some older rows. {why}";
    }
}
