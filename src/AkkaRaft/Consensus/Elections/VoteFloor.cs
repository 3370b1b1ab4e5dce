namespace AkkaRaft.Consensus;

/// <summary>
/// The last entry that a node may have acknowledged before it lost part of its data (<c>Repairing</c>). Until it has
/// that entry again, it does not campaign, and votes only for logs that reach this floor.
/// </summary>
internal readonly record struct VoteFloor(EntryId Last)
{
    /// <summary>The highest index that can be stored; no log reaches it.</summary>
    static readonly LogIndex Unreachable = new((1L << 56) - 1);

    /// <summary>The end of the lost log is unknown: only a log with an entry of a later term reaches it.</summary>
    public bool IsOpen => Last.Index == Unreachable;

    /// <summary>A floor above all entries of the term. A term is stored first, so none was later.</summary>
    public static VoteFloor Open(Term term) => new(new EntryId(Unreachable, term));

    public bool IsReachedBy(EntryId last) => last.IsAtLeastAsUpToDateAs(Last);

    public VoteFloor AtLeast(VoteFloor? other) => other is { } higher && IsReachedBy(higher.Last) ? higher : this;

    public override string ToString() => IsOpen ? $"any entry of term {Last.Term}" : $"entry {Last}";
}
