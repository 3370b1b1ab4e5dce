namespace AkkaRaft.Consensus;

/// <summary>Goes through consecutive entries by <see cref="EntryPart"/>, without allocating.</summary>
internal struct EntryParts(IReadOnlyList<LogEntry> entries)
{
    int _next;

    public EntryPart Current { get; private set; }

    public readonly EntryParts GetEnumerator() => this;

    public bool MoveNext()
    {
        if (_next == entries.Count) return false;
        Current = entries is EntryList list ? list.PartAt(_next) : EntryPart.Of(entries[_next]);
        _next += Current.Count;
        return true;
    }

    public readonly List<EntryPart> ToList()
    {
        List<EntryPart> parts = [];
        foreach (var part in this) parts.Add(part);
        return parts;
    }
}

/// <summary>Reads consecutive entries without making an object of each command in a run.</summary>
internal static class EntryListExtensions
{
    public static EntryParts Parts(this IReadOnlyList<LogEntry> entries) => new(entries);

    /// <summary>The sum of <see cref="LogEntry.Size"/>.</summary>
    public static long Size(this IReadOnlyList<LogEntry> entries)
    {
        var size = 0L;
        foreach (var part in entries.Parts()) size += part.Size;
        return size;
    }
}
