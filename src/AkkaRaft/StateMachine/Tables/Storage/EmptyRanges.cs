using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Ranges of a table that are known to have no rows. Without them, a table that is used as a queue would skip the
/// tombstones of all earlier rows at each read of its first one.
/// </summary>
internal sealed class EmptyRanges
{
    const int MaxRanges = 4096;

    // In order, and apart from each other.
    readonly List<KeyRange> _ranges = [];

    /// <summary>The range without an empty part at which its reading would begin.</summary>
    public KeyRange Narrow(KeyRange range)
    {
        var start = range.IsDescending ? range.To : range.From;
        if (Touching(start) is not { } place) return range;
        return range.IsDescending ? range with { To = _ranges[place].From } : range with { From = _ranges[place].To };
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

    /// <summary>The key has a row now.</summary>
    public void Fill(ReadOnlySpan<byte> key)
    {
        if (Touching(key) is not { } place || key.SequenceEqual(_ranges[place].To)) return;
        KeyRange[] parts = [_ranges[place].Before(key), _ranges[place].After(key)];
        _ranges.RemoveAt(place);
        if (_ranges.Count < MaxRanges) _ranges.InsertRange(place, parts.Where(part => !part.IsEmpty));
    }

    /// <summary>The range that has the key, or ends at it.</summary>
    int? Touching(ReadOnlySpan<byte> key) =>
        CountUpTo(key) - 1 is >= 0 and var place && key.SequenceCompareTo(_ranges[place].To) <= 0 ? place : null;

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
