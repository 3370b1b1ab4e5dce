using System.Runtime.CompilerServices;

namespace AkkaRaft.Collections;

/// <summary>Half-open ranges of byte strings, which may overlap. It finds those that contain a key.</summary>
/// <remarks>
/// A treap in the order of the ranges' starts. Each node knows the highest end in its subtree, so a search enters only
/// subtrees that can have a match.
/// </remarks>
internal sealed class IntervalTree<T>
{
    Interval? _root;
    long _added;

    /// <returns>The handle for <see cref="Remove(Interval)"/>.</returns>
    public Interval Add(byte[] from, byte[] to, T value)
    {
        var added = new Interval(from, to, value, ++_added);
        var (lower, higher) = Split(_root, added);
        _root = Join(Join(lower, added), higher);
        return added;
    }

    public void Remove(Interval interval) => _root = Remove(_root!, interval);

    /// <summary>Adds the values of the ranges that contain the key.</summary>
    public void Find(ReadOnlySpan<byte> key, List<T> found) => Find(_root, key, found);

    public void FindAll(List<T> found) => FindAll(_root, found);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void Find(Interval? node, ReadOnlySpan<byte> key, List<T> found)
    {
        for (; node is not null && key.SequenceCompareTo(node.HighestEnd) < 0; node = node.Right)
        {
            Find(node.Left, key, found);
            if (key.SequenceCompareTo(node.From) < 0) return;

            if (key.SequenceCompareTo(node.To) < 0) found.Add(node.Value);
        }
    }

    static void FindAll(Interval? node, List<T> found)
    {
        for (; node is not null; node = node.Right)
        {
            FindAll(node.Left, found);
            found.Add(node.Value);
        }
    }

    static Interval? Remove(Interval node, Interval removed)
    {
        if (node == removed) return Join(node.Left, node.Right);

        return removed.Precedes(node)
            ? node.With(Remove(node.Left!, removed), node.Right)
            : node.With(node.Left, Remove(node.Right!, removed));
    }

    static (Interval? Lower, Interval? Higher) Split(Interval? node, Interval at)
    {
        if (node is null) return default;

        if (node.Precedes(at))
        {
            var right = Split(node.Right, at);
            return (node.With(node.Left, right.Lower), right.Higher);
        }

        var left = Split(node.Left, at);
        return (left.Lower, node.With(left.Higher, node.Right));
    }

    static Interval? Join(Interval? lower, Interval? higher)
    {
        if (lower is null || higher is null) return lower ?? higher;

        return lower.Priority > higher.Priority
            ? lower.With(lower.Left, Join(lower.Right, higher))
            : higher.With(Join(lower, higher.Left), higher.Right);
    }

    /// <summary>A node of the tree. Its number orders ranges with the same start.</summary>
    internal sealed class Interval(byte[] from, byte[] to, T value, long number)
    {
        readonly long _number = number;

        public byte[] From { get; } = from;

        public byte[] To { get; } = to;

        public T Value => value;

        public int Priority { get; } = HashCode.Combine(number);

        public byte[] HighestEnd { get; private set; } = to;

        public Interval? Left { get; private set; }

        public Interval? Right { get; private set; }

        public bool Precedes(Interval other)
        {
            var order = From.AsSpan().SequenceCompareTo(other.From);
            return order == 0 ? _number < other._number : order < 0;
        }

        public Interval With(Interval? left, Interval? right)
        {
            (Left, Right) = (left, right);
            HighestEnd = Higher(Higher(To, left), right);
            return this;
        }

        static byte[] Higher(byte[] end, Interval? child) =>
            child is not null && child.HighestEnd.AsSpan().SequenceCompareTo(end) > 0 ? child.HighestEnd : end;
    }
}
