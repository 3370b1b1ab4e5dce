using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The scans of a trial. Each returns a row that proves a <see cref="Suspicion"/>, or null.</summary>
internal sealed class TableSearch(TableStore tables, StoredTable table, TimeProvider time)
{
    /// <summary>The search for duplicates holds 8 bytes for each key, so a larger table is read in several parts.
    /// </summary>
    const int RowsPerPart = 4_000_000;

    IndexKeys Keys => tables.Indexes.Keys;

    IEnumerable<(Row Row, RowTrial Read)> Rows =>
        (Only?.RowsIn(table.Rows) ?? table.Rows.Scan(KeyRange.All)).Select(row => (row, tables.TryRead(table, row)));

    RecentKeys? Only { get; init; }

    /// <summary>The same searches among some rows. A search for duplicates needs all.</summary>
    public TableSearch Among(RecentKeys keys) => new(tables, table, time) { Only = keys };

    public string? FindUnreadable() => Rows.Where(one => one.Read.Error is not null)
        .Select(one => $"{NameOf(one.Row)} is unreadable").FirstOrDefault();

    public string? FindLacking(LackingMember member) => Rows.Where(one => one.Read.Lacking?.Contains(member) == true)
        .Select(one => $"{NameOf(one.Row)} lacks it").FirstOrDefault();

    public string? FindNullInKey(int position) => table.Rows.Scan(KeyRange.All).Where(row => HasNull(row.Key, position))
        .Select(row => $"{NameOf(row)} has null there").FirstOrDefault();

    // An index that is not ready has no entries to compare. Its build gives each row the keys of the new selector.
    public string? FindOtherKeys(IndexDefinition index)
    {
        var state = tables.Indexes.Catalog.StateOf(index.Owner);
        if (state.Begun.Where(one => one.Definition == index && one.IsReady).ToList() is not [var begun]) return null;
        List<KeyChange> changes = [];
        foreach (var (row, read) in Rows.Where(one => one.Read.Error is null))
        {
            Keys.Of([begun], row.Key, read.Value);
            var stored = index.Owner.Reverse.Rows.Find(row.Key) is { Exists: true } reverse ? reverse.Value : default;
            IndexKeys.Compare(state, stored, Keys.Last, changes);
            if (changes.Exists(change => change.Index == begun)) return $"{NameOf(row)} has other index keys now";
        }

        return null;
    }

    /// <summary>Finds a row that is due and lacks a member, unless the running build has given it that time.</summary>
    public string? FindDueByDefault(IndexDefinition expiry)
    {
        var now = time.GetUtcNow().UtcTicks;
        foreach (var (row, read) in Rows)
        {
            if (read.Lacking is [var member, ..] && DueRows.IsDue(expiry, read.Value, now)
                && !expiry.Entries.Rows.Find(expiry.EntryOf(Keys.Single(expiry, read.Value), row.Key).Key).Exists)
                return $"{NameOf(row)} is due, and lacks {member.Name}";
        }

        return null;
    }

    /// <summary>Finds a row for which the selector fails, or two rows that a unique index cannot both take.</summary>
    public string? FindUnfit(IndexDefinition index)
    {
        var parts = index.IsUnique ? 1 + (ulong)(table.Rows.Count / RowsPerPart) : 1;
        for (var part = 0UL; part < parts; part++)
        {
            List<ulong> hashes = [];
            foreach (var (row, value) in Present())
            {
                Keys.Of([new BegunIndex(index, 0, IsReady: true)], row.Key, value);
                if (Keys.Rejections is [var (_, error), ..])
                    return $"the selector fails for {NameOf(row)}: {UserErrors.TypeOf(error.InnerException!).Name}: "
                        + QuotedError.Short(UserErrors.MessageOf(error.InnerException!)).TrimEnd('.');
                if (index.IsUnique && HashOf(index, value) is { } hash && hash % parts == part) hashes.Add(hash);
            }

            hashes.Sort();
            var repeated = hashes.Where((hash, at) => at > 0 && hashes[at - 1] == hash).Distinct();
            if (repeated.Select(hash => FindEqual(index, hash)).OfType<string>().FirstOrDefault() is { } proof)
                return proof;
        }

        return null;
    }

    static string NameOf(Row row) => $"the row with the key {KeyText.Of(row.Key)}";

    static bool HasNull(ReadOnlySpan<byte> key, int position)
    {
        for (var before = 1; before < position && !key.IsEmpty; before++) KeyEncoding.Read(ref key);
        return KeyEncoding.StartsWithNull(key);
    }

    // No handler will find a row that is due.
    IEnumerable<(Row Row, object? Value)> Present()
    {
        var now = time.GetUtcNow().UtcTicks;
        return Rows.Where(one => table.Indexes!.Expiry is not { } expiry || !DueRows.Hides(expiry, one.Read, now))
            .Select(one => (one.Row, one.Read.Value));
    }

    ulong? HashOf(IndexDefinition index, object? value) =>
        Keys.Single(index, value) is { IsEmpty: false } key && !KeyEncoding.HasNull(key)
            ? XxHash3.HashToUInt64(key)
            : null;

    string? FindEqual(IndexDefinition index, ulong hash)
    {
        Dictionary<string, Row> owners = [];
        foreach (var (row, value) in Present().Where(one => HashOf(index, one.Value) == hash))
        {
            var key = Convert.ToHexString(Keys.Single(index, value));
            if (!owners.TryAdd(key, row))
                return $"the rows with the keys {KeyText.Of(owners[key].Key)} and {KeyText.Of(row.Key)} are duplicates";
        }

        return null;
    }
}
