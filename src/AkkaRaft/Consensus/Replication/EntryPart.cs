namespace AkkaRaft.Consensus;

/// <summary>One entry, or consecutive entries of one <see cref="EntryRun"/>. Hot loops go by parts.</summary>
/// <param name="Holder">The entry or the run. It has the term, the time and the moment of the part.</param>
/// <param name="Index">The index of the part's first entry.</param>
/// <param name="Count">The number of its entries.</param>
internal readonly record struct EntryPart(LogEntry Holder, LogIndex Index, int Count)
{
    public EntryId First => new(Index, Holder.Term);

    public EntryId Last => new(Index + (Count - 1), Holder.Term);

    /// <summary>The sum of <see cref="LogEntry.Size"/> of its entries.</summary>
    public int Size => Holder is EntryRun run ? run.SizeOf(Index, Count) : Holder.Size;

    /// <summary>An upper bound of its bytes in a message.</summary>
    public int PackedSize => Count > 1 ? ((EntryRun)Holder).PackedSizeOf(Index, Count) : Size;

    public static EntryPart Of(LogEntry whole) => new(whole, whole.Index, whole is EntryRun run ? run.Count : 1);

    /// <summary>Its beginning: as many entries as have at most this size, but at least one.</summary>
    public EntryPart Within(long bytes, Func<EntryPart, int> sizeOf)
    {
        var part = this;
        while (part.Count > 1 && sizeOf(part) > bytes) part = part with { Count = part.Count - 1 };
        return part;
    }

    /// <summary>The entry or the run that has exactly these entries.</summary>
    public LogEntry Cut() => Holder is EntryRun run ? run.Cut(Index, Count) : Holder;
}
