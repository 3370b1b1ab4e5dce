using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The encoded keys that a <see cref="TableRange{TKey, TValue}"/> has been narrowed to.</summary>
internal readonly record struct RangeBounds()
{
    public KeyRange Keys { get; private init; } = KeyRange.All;

    /// <summary>The keys with the prefix or the exact key. Other bounds may move between pages.</summary>
    public KeyRange Fixed { get; private init; } = KeyRange.All;

    /// <summary>How many parts of the keys a prefix has fixed.</summary>
    public int FixedParts { get; private init; }

    /// <summary>Whether the lower bound consists of whole members, or of none.</summary>
    bool BeginsAtMember { get; init; } = true;

    /// <summary>
    /// The keys for an index. As in SQL, null is below no value. So if only an upper bound names the member after the
    /// lower bound's, the range begins after that member's nulls, unless the bound itself is null.
    /// </summary>
    public KeyRange WithoutNulls => BeginsAtMember && Keys.To.AsSpan().StartsWith(Keys.From)
        && Keys.To.AsSpan(Keys.From.Length) is [not KeyRange.AboveAll, ..] bound && !KeyEncoding.StartsWithNull(bound)
            ? Keys with { From = [.. Keys.From, KeyEncoding.AboveNull] }
            : Keys;

    public RangeBounds From(ReadOnlySpan<byte> members) => Raise([.. members], isMember: true);

    public RangeBounds After(ReadOnlySpan<byte> members) => Raise([.. members, KeyRange.AboveAll], isMember: false);

    public RangeBounds Before(ReadOnlySpan<byte> members) => Lower([.. members]);

    public RangeBounds Through(ReadOnlySpan<byte> members) => Lower([.. members, KeyRange.AboveAll]);

    public RangeBounds Matching(ReadOnlySpan<byte> members, int parts) => Fix(KeyRange.Of(members), parts, true);

    /// <param name="members">The last is a string or bytes.</param>
    /// <param name="parts">Their number.</param>
    public RangeBounds StartingWith(ReadOnlySpan<byte> members, int parts)
    {
        // Drops the string's terminator. The range ends at the first key that does not have this prefix.
        byte[] before = [.. members[..^1].TrimEnd(byte.MaxValue)];
        before[^1]++;
        return Fix(new KeyRange([.. members[..^1]], before), parts - 1, isMember: false);
    }

    public RangeBounds Reverse() => this with { Keys = Keys with { IsDescending = !Keys.IsDescending } };

    RangeBounds Fix(KeyRange keys, int parts, bool isMember) =>
        Raise(keys.From, isMember).Lower(keys.To) with { Fixed = keys, FixedParts = parts };

    RangeBounds Raise(byte[] from, bool isMember) => from.AsSpan().SequenceCompareTo(Keys.From) <= 0 ? this
        : this with { Keys = Keys with { From = from }, BeginsAtMember = isMember };

    RangeBounds Lower(byte[] before) =>
        before.AsSpan().SequenceCompareTo(Keys.To) >= 0 ? this : this with { Keys = Keys with { To = before } };
}
