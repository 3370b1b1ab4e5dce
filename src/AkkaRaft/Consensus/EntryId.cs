namespace AkkaRaft;

/// <summary>Identifies an entry permanently. Two logs that hold the same id are equal up to there (Raft 5.3).</summary>
/// <param name="Index">The entry's position in the log.</param>
/// <param name="Term">The term of the leader that made it.</param>
public readonly record struct EntryId(LogIndex Index, Term Term)
{
    /// <summary>The position before the first entry.</summary>
    public static readonly EntryId Zero = default;

    /// <summary>
    /// Whether a log that ends here is at least as up to date as one that ends at <paramref name="other"/>: the later
    /// last term wins, then the longer log (Raft 5.4.1).
    /// </summary>
    public bool IsAtLeastAsUpToDateAs(EntryId other) =>
        Term != other.Term ? Term > other.Term : Index >= other.Index;

    /// <summary>Index/term, as in <c>5/2</c>.</summary>
    public override string ToString() => $"{Index}/{Term}";
}
