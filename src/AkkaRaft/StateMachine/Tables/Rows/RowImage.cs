using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>An immutable view of <c>TableRows</c>: the write buffer, over the one being flushed, over disk.</summary>
internal sealed class RowImage(long count, RowTree.Frozen recent, RowTree.Frozen? flushing,
    Func<KeyRange, IEnumerable<Row>>? disk)
{
    public long Count => count;

    public IEnumerable<Row> Scan() => WithTombstones(KeyRange.All).Where(row => !row.IsTombstone);

    public IEnumerable<Row> WithTombstones(KeyRange range)
    {
        var rows = recent.Scan(range.From, range.To, range.IsDescending);
        if (flushing is { Count: > 0 })
            rows = Merge(rows, flushing.Scan(range.From, range.To, range.IsDescending), range.IsDescending);
        return disk is null ? rows : Merge(rows, disk(range), range.IsDescending);
    }

    static IEnumerable<Row> Merge(IEnumerable<Row> newer, IEnumerable<Row> older, bool isDescending)
    {
        using var top = newer.GetEnumerator();
        using var below = older.GetEnumerator();
        var (hasTop, hasBelow) = (top.MoveNext(), below.MoveNext());
        while (hasTop || hasBelow)
        {
            var order = !hasBelow ? -1 : !hasTop ? 1
                : top.Current.Key.SequenceCompareTo(below.Current.Key) * (isDescending ? -1 : 1);
            yield return order <= 0 ? top.Current : below.Current;
            if (order <= 0) hasTop = top.MoveNext();
            if (order >= 0) hasBelow = below.MoveNext();
        }
    }
}
