namespace AkkaRaft.Journals;

/// <summary>A log's terms and bounds without its entries, by which the log journal validates appends.</summary>
internal sealed class LogOutline
{
    // The first entry of each term.
    readonly List<EntryId> _terms = [];

    /// <summary>The entry before the first one.</summary>
    public EntryId Base { get; private set; }

    /// <summary>The last entry; <see cref="Base"/> if the log is empty.</summary>
    public EntryId Last { get; private set; }

    /// <summary>Whether the log has this entry, or it is <see cref="Base"/>.</summary>
    public bool Contains(EntryId entry) => entry == Base
        || (entry.Index > Base.Index && entry.Index <= Last.Index && _terms[RunOf(entry.Index)].Term == entry.Term);

    public void Restart(EntryId @base)
    {
        _terms.Clear();
        Base = Last = @base;
    }

    /// <summary>Drops the log up to this entry, which becomes <see cref="Base"/>.</summary>
    public void CompactTo(EntryId entry)
    {
        while (_terms.Count > 1 && _terms[1].Index <= entry.Index.Next) _terms.RemoveAt(0);
        if (entry == Last) _terms.Clear();
        Base = entry;
    }

    /// <summary>Why <see cref="Replace"/> is impossible; null if it is possible.</summary>
    public string? WhyNot(EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        if (entries.Count == 0) return $"no entries are to follow {previous}";
        if (!Contains(previous))
            return $"entry {entries[0].Id} is to follow {previous}, which is not in the log that ends at {Last}";
        var before = previous;
        foreach (var part in entries.Parts())
        {
            var next = part.First;
            if (next.Index != before.Index.Next || next.Term < before.Term || next.Term == Term.Zero)
                return $"entry {next} cannot follow {before}";
            before = part.Last;
        }

        return null;
    }

    /// <summary>Replaces the entries after <paramref name="previous" />. Call <see cref="WhyNot" /> first.</summary>
    public void Replace(EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        while (_terms.Count > 0 && _terms[^1].Index > previous.Index) _terms.RemoveAt(_terms.Count - 1);
        foreach (var part in entries.Parts())
        {
            if (_terms.Count == 0 || _terms[^1].Term != part.First.Term) _terms.Add(part.First);
        }

        Last = entries[^1].Id;
    }

    int RunOf(LogIndex index)
    {
        int low = 0, high = _terms.Count - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (_terms[middle].Index <= index) low = middle;
            else high = middle - 1;
        }

        return low;
    }
}
