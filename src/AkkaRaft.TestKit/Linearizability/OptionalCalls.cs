namespace AkkaRaft.TestKit.Checking;

/// <summary>
/// The optional calls that an order has used; <c>default</c> has none. A group is an index into
/// <see cref="Problem.Optional"/>. Its calls have equal input and are used earliest first, so a count identifies them.
/// </summary>
internal readonly struct OptionalCalls
{
    // Sorted by group, and without unused groups. Never changed, because configurations share the array.
    readonly GroupUse[]? _uses;

    OptionalCalls(GroupUse[] uses, int count)
    {
        _uses = uses;
        Count = count;
    }

    /// <summary>The number of used calls in all groups.</summary>
    public int Count { get; }

    ReadOnlySpan<GroupUse> Uses => _uses;

    /// <summary>The number of used calls in one group.</summary>
    public int Of(int group)
    {
        foreach (var use in Uses)
        {
            if (use.Group == group) return use.Count;
        }

        return 0;
    }

    /// <summary>These calls, and one more of the group.</summary>
    public OptionalCalls With(int group)
    {
        var uses = Uses;
        var at = 0;
        while (at < uses.Length && uses[at].Group < group) at++;

        var isFirstOfGroup = at == uses.Length || uses[at].Group != group;
        if (isFirstOfGroup) return new OptionalCalls([.. uses[..at], new GroupUse(group, 1), .. uses[at..]], Count + 1);

        var copy = uses.ToArray();
        copy[at] = new GroupUse(group, uses[at].Count + 1);
        return new OptionalCalls(copy, Count + 1);
    }

    /// <summary>Whether <paramref name="other"/> has used all of these calls too.</summary>
    public bool AreWithin(OptionalCalls other)
    {
        if (Count > other.Count) return false;

        // Both are sorted, so one pass over each suffices.
        var theirs = other.Uses;
        var at = 0;
        foreach (var mine in Uses)
        {
            while (at < theirs.Length && theirs[at].Group < mine.Group) at++;
            var haveUsedGroup = at < theirs.Length && theirs[at].Group == mine.Group;
            if (!haveUsedGroup || theirs[at].Count < mine.Count) return false;
        }

        return true;
    }

    readonly record struct GroupUse(int Group, int Count);
}
