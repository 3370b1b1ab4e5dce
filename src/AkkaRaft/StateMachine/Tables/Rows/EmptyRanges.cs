using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Ranges of a table that are known to have no rows. Without them, a table that is used as a queue would skip the
/// tombstones of all earlier rows at each read of its first one.
/// </summary>
internal sealed class EmptyRanges
{
    const int MaxRanges = 4096;

    // Sorted and disjoint.
    readonly List<KeyRange> _ranges = [];

    /// <summary>Removes a known empty part from the end of the range at which the scan starts.</summary>
    public KeyRange Narrow(KeyRange range)
    {
        var start = range.IsDescending ? range.To : range.From;
        if (Touching(start) is not { } index) return range;
        return range.IsDescending ? range with { To = _ranges[index].From } : range with { From = _ranges[index].To };
    }

    public void Add(KeyRange empty)
    {
        if (_ranges.Count >= MaxRanges) _ranges.Clear();
        var (left, right) = (Touching(empty.From), Touching(empty.To));
        var merged = new KeyRange(left is null ? empty.From : _ranges[left.Value].From,
            right is null ? empty.To : _ranges[right.Value].To);
        var first = left ?? CountUpTo(empty.From);
        _ranges.RemoveRange(first, CountUpTo(empty.To) - first);
        _ranges.Insert(first, merged);
    }

    /// <summary>Records that the key has a row now.</summary>
    public void Fill(ReadOnlySpan<byte> key)
    {
        if (Touching(key) is not { } index || key.SequenceEqual(_ranges[index].To)) return;
        KeyRange[] parts = [_ranges[index].Before(key), _ranges[index].After(key)];
        _ranges.RemoveAt(index);
        if (_ranges.Count < MaxRanges) _ranges.InsertRange(index, parts.Where(part => !part.IsEmpty));
    }

    /// <summary>The index of the range that contains the key, or ends at it.</summary>
    int? Touching(ReadOnlySpan<byte> key) =>
        CountUpTo(key) - 1 is >= 0 and var index && key.SequenceCompareTo(_ranges[index].To) <= 0 ? index : null;

    /// <summary>How many ranges begin at the key or below it.</summary>
    int CountUpTo(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _ranges.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (key.SequenceCompareTo(_ranges[middle].From) >= 0) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
