using System.Buffers.Binary;

namespace AkkaRaft.Storage;

/// <summary>
/// Rows in the order of their keys: a B+ tree that copies on write. <see cref="Freeze"/> takes constant time, and the
/// first write to a node after it goes to a copy. A balanced binary tree would copy a path of twenty
/// nodes at every write.
/// </summary>
internal sealed class RowTree
{
    const int Width = 64;

    // Nodes of another owner are frozen.
    object _owner = new();
    Node _root;

    public RowTree() => _root = new Node(_owner, isLeaf: true);

    public long Count { get; private set; }

    /// <summary>Of all rows.</summary>
    public long Bytes { get; private set; }

    /// <returns>The default if there is no such row.</returns>
    public Row Find(ReadOnlySpan<byte> key) => Find(_root, key);

    static Row Find(Node node, ReadOnlySpan<byte> key)
    {
        while (node.Children is { } children) node = children[node.ChildFor(key)];
        return node.Search(key) is var place and >= 0 ? node.Rows[place] : default;
    }

    /// <returns>The row that it replaces, or the default.</returns>
    public Row Put(Row row)
    {
        if (_root.Count == Width)
        {
            var root = new Node(_owner, isLeaf: false);
            root.Insert(0, default, _root);
            _root = root;
        }

        var key = row.Key;
        var node = _root = Own(_root);
        while (node.Children is { } children)
        {
            // A full child is split on the way down, so that its parent always has room for the new half.
            var child = node.ChildFor(key);
            children[child] = Own(children[child]);
            if (children[child].Count == Width)
            {
                node.Split(child, key);
                child = node.ChildFor(key);
            }

            node = children[child];
        }

        var place = node.Search(key);
        var old = place >= 0 ? node.Rows[place] : default;
        if (old.Exists) node.Rows[place] = row;
        else node.Insert(~place, row, null);
        Account(row, 1);
        Account(old, -1);
        return old;
    }

    /// <returns>The removed row, or the default.</returns>
    public Row Remove(ReadOnlySpan<byte> key)
    {
        var old = Find(key);
        if (!old.Exists) return old;
        Remove(_root = Own(_root), key);
        while (_root is { Count: 1, Children: { } children }) _root = children[0];
        Account(old, -1);
        return old;
    }

    /// <summary>The rows as they are now. No later write changes them, so any thread may read them.</summary>
    public Frozen Freeze()
    {
        _owner = new object();
        return new Frozen(_root, Count, Bytes);
    }

    void Remove(Node node, ReadOnlySpan<byte> key)
    {
        if (node.Children is not { } children)
        {
            node.RemoveAt(node.Search(key));
            return;
        }

        var child = node.ChildFor(key);
        Remove(children[child] = Own(children[child]), key);
        // Merging only into three quarters of a node keeps one row from causing a split and a merge in turn.
        var left = Math.Max(0, child - 1);
        if (node.Count == 1 || children[left].Count + children[left + 1].Count > Width * 3 / 4) return;
        children[left] = Own(children[left]);
        node.Merge(left);
    }

    Node Own(Node node) => node.Owner == _owner ? node : node.CopyFor(_owner);

    void Account(Row row, int sign)
    {
        if (!row.Exists) return;
        Count += sign;
        Bytes += sign * (long)row.Bytes.Length;
    }

    /// <summary>The rows of one moment.</summary>
    internal sealed class Frozen(Node root, long count, long bytes)
    {
        public long Count => count;

        public long Bytes => bytes;

        /// <returns>The default if there is no such row.</returns>
        public Row Find(ReadOnlySpan<byte> key) => RowTree.Find(root, key);

        /// <param name="from">The lowest key; null for the first.</param>
        /// <param name="to">The lowest key that is left out; null for none.</param>
        /// <param name="isDescending">Whether the highest key comes first.</param>
        public IEnumerable<Row> Scan(byte[]? from = null, byte[]? to = null, bool isDescending = false)
        {
            foreach (var leaf in Leaves(root, from, to, isDescending))
            {
                var first = from is null ? 0 : leaf.FirstNotBelow(from);
                var end = to is null ? leaf.Count : leaf.FirstNotBelow(to);
                for (var i = first; i < end; i++) yield return leaf.Rows[isDescending ? first + end - 1 - i : i];
            }
        }

        static IEnumerable<Node> Leaves(Node node, byte[]? from, byte[]? to, bool isDescending)
        {
            if (node.Children is not { } children) return [node];
            var first = from is null ? 0 : node.ChildFor(from);
            var last = to is null ? node.Count - 1 : node.ChildFor(to);
            return Enumerable.Range(0, Math.Max(0, last - first + 1))
                .SelectMany(i => Leaves(children[isDescending ? last - i : first + i], from, to, isDescending));
        }
    }

    /// <summary>In a branch, row i is the lowest key that child i may have; that of child 0 is not used.</summary>
    internal sealed class Node(object owner, bool isLeaf)
    {
        // The first eight bytes of each key. Most comparisons end here, without a cache miss on the row.
        readonly ulong[] _heads = new ulong[Width];

        public object Owner => owner;

        public Row[] Rows { get; } = new Row[Width];

        public Node[]? Children { get; } = isLeaf ? null : new Node[Width];

        public int Count { get; private set; }

        /// <returns>The place of the key, or the complement of where it belongs.</returns>
        public int Search(ReadOnlySpan<byte> key)
        {
            var (low, high) = (Children is null ? 0 : 1, Count - 1);
            var head = HeadOf(key);
            if (high >= low && _heads[high] < head) return ~Count;
            while (low <= high)
            {
                var middle = (low + high) >>> 1;
                var order = _heads[middle] == head ? Rows[middle].Key.SequenceCompareTo(key)
                    : _heads[middle].CompareTo(head);
                if (order == 0) return middle;
                if (order < 0) low = middle + 1;
                else high = middle - 1;
            }

            return ~low;
        }

        public int FirstNotBelow(ReadOnlySpan<byte> key) => Search(key) is var place && place >= 0 ? place : ~place;

        public int ChildFor(ReadOnlySpan<byte> key) => Search(key) is var place && place >= 0 ? place : ~place - 1;

        public Node CopyFor(object next)
        {
            var copy = new Node(next, Children is null);
            copy.Append(this, 0);
            return copy;
        }

        public void Insert(int place, Row row, Node? child)
        {
            Copy(this, place, place + 1, Count - place);
            Set(place, row);
            Children?[place] = child!;
            Count++;
        }

        public void RemoveAt(int place)
        {
            Copy(this, place + 1, place, Count - place - 1);
            Truncate(Count - 1);
        }

        public void Split(int child, ReadOnlySpan<byte> next)
        {
            var left = Children![child];
            var right = new Node(owner, left.Children is null);
            // Ascending keys never fill the left node up again.
            var kept = child == Count - 1 && left.FirstNotBelow(next) == Width ? Width - 2 : Width / 2;
            right.Append(left, kept);
            left.Truncate(kept);
            // Only the key: the value would stay in memory after its row is gone.
            Insert(child + 1, Row.Of(right.Rows[0].Key, Row.NoValue, []), right);
        }

        public void Merge(int child)
        {
            var (left, seam) = (Children![child], Children[child].Count);
            left.Append(Children[child + 1], 0);
            if (left.Children is not null) left.Set(seam, Rows[child + 1]);
            RemoveAt(child + 1);
        }

        static ulong HeadOf(ReadOnlySpan<byte> key)
        {
            if (key.Length >= sizeof(ulong)) return BinaryPrimitives.ReadUInt64BigEndian(key);
            var head = 0UL;
            for (var i = 0; i < key.Length; i++) head |= (ulong)key[i] << (56 - (8 * i));
            return head;
        }

        void Set(int place, Row row) => (Rows[place], _heads[place]) = (row, row.Exists ? HeadOf(row.Key) : 0);

        void Append(Node other, int from)
        {
            Copy(other, from, Count, other.Count - from);
            Count += other.Count - from;
        }

        void Copy(Node source, int from, int to, int count)
        {
            Array.Copy(source.Rows, from, Rows, to, count);
            Array.Copy(source._heads, from, _heads, to, count);
            if (Children is not null) Array.Copy(source.Children!, from, Children, to, count);
        }

        void Truncate(int count)
        {
            Array.Clear(Rows, count, Count - count);
            if (Children is not null) Array.Clear(Children, count, Count - count);
            Count = count;
        }
    }
}
