using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Storage;

/// <summary>
/// A copy-on-write B+ tree of rows, ordered by key. <see cref="Freeze"/> takes constant time, and only the first write
/// to a node after it copies that node. An immutable binary tree would copy a path of twenty nodes at every write.
/// </summary>
internal sealed class RowTree
{
    const int Width = 64;

    /// <summary>The rows that a node keeps when ascending keys split it.</summary>
    const int NearlyFull = Width - 2;

    // A token that Freeze replaces. Only nodes with the current token may be changed in place.
    object _owner = new();
    Node _root;

    public RowTree() => _root = new Node(_owner, isLeaf: true);

    public long Count { get; private set; }

    /// <summary>The total size of the rows.</summary>
    public long Bytes { get; private set; }

    /// <returns>The row with this key, or the default.</returns>
    public Row Find(ReadOnlySpan<byte> key) => Find(_root, key);

    static Row Find(Node node, ReadOnlySpan<byte> key)
    {
        while (node.Children is { } children) node = children[node.ChildFor(key)];
        return node.Search(key) is var index and >= 0 ? node[index] : default;
    }

    /// <returns>The row with this key or the next higher one, or the default.</returns>
    public Row FirstFrom(ReadOnlySpan<byte> key) => FirstFrom(_root, key);

    static Row FirstFrom(Node node, ReadOnlySpan<byte> key)
    {
        if (node.Children is not { } children)
            return node.FirstNotBelow(key) is var index && index < node.Count ? node[index] : default;
        for (var child = node.ChildFor(key); child < node.Count; child++)
        {
            if (FirstFrom(children[child], key) is { Exists: true } row) return row;
        }

        return default;
    }

    /// <param name="row">The new row.</param>
    /// <param name="packs">Whether a leaf that ascending keys have filled becomes <see cref="PackedRows"/>.</param>
    /// <returns>The row that it replaces, or the default.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public Row Put(Row row, bool packs = false)
    {
        if (_root.Count == Width)
        {
            var root = new Node(_owner, isLeaf: false);
            root.Insert(0, default, _root);
            _root = root;
        }

        var key = row.Key;
        var node = _root = Writable(_root);
        while (node.Children is { } children)
        {
            // A full child is split on the way down, so that its parent always has room for the new half.
            var child = node.ChildFor(key);
            children[child] = Writable(children[child]);
            if (children[child].Count == Width)
            {
                node.Split(child, key);
                child = node.ChildFor(key);
            }

            node = children[child];
        }

        var index = node.Search(key);
        var old = index >= 0 ? node[index] : default;
        if (old.Exists) node.Replace(index, row);
        else node.Insert(~index, row, null);
        if (packs && ~index == NearlyFull - 1 && node.Count == NearlyFull) node.Pack();
        Account(row, 1);
        Account(old, -1);
        return old;
    }

    /// <returns>The removed row, or the default.</returns>
    public Row Remove(ReadOnlySpan<byte> key)
    {
        var old = Find(key);
        if (!old.Exists) return old;
        Remove(_root = Writable(_root), key);
        while (_root is { Count: 1, Children: { } children }) _root = children[0];
        Account(old, -1);
        return old;
    }

    /// <summary>The rows as they are now. No later write changes them, so any thread may read them.</summary>
    public Frozen Freeze()
    {
        _owner = new object();
        return Peek();
    }

    /// <summary>A view that is valid only until the next write, which therefore need not copy any node.</summary>
    public Frozen Peek() => new(_root, Count, Bytes);

    /// <summary>A copy in constant time. Neither tree sees the other's later writes.</summary>
    public RowTree Fork()
    {
        Freeze();
        return new RowTree { _root = _root, Count = Count, Bytes = Bytes };
    }

    void Remove(Node node, ReadOnlySpan<byte> key)
    {
        if (node.Children is not { } children)
        {
            node.RemoveAt(node.Search(key));
            return;
        }

        var child = node.ChildFor(key);
        Remove(children[child] = Writable(children[child]), key);
        // Merging only up to three quarters of a node keeps one row from causing alternating splits and merges.
        var left = Math.Max(0, child - 1);
        if (node.Count == 1 || children[left].Count + children[left + 1].Count > Width * 3 / 4) return;
        children[left] = Writable(children[left]);
        node.Merge(left);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    Node Writable(Node node) => node.Owner == _owner ? node : node.CopyFor(_owner);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    void Account(Row row, int sign)
    {
        if (!row.Exists) return;
        Count += sign;
        Bytes += sign * (long)row.Bytes.Length;
    }

    /// <summary>An immutable view of the tree.</summary>
    internal sealed class Frozen(Node root, long count, long bytes)
    {
        public long Count => count;

        public long Bytes => bytes;

        /// <returns>The row with this key, or the default.</returns>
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
                for (var i = first; i < end; i++) yield return leaf[isDescending ? first + end - 1 - i : i];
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

    /// <summary>A leaf or a branch. In a branch, row i is child i's lower bound; row 0 is not used.</summary>
    internal sealed class Node(object owner, bool isLeaf)
    {
        // The first eight bytes of each key. Most comparisons end here, without a cache miss on the row.
        // Both arrays are inline, which saves two more cache misses for each node.
        Slots<ulong> _prefixes;

        // The slot of a packed row is empty until that row is replaced.
        Slots<Row> _rows;
        PackedRows _packed;
        int _replaced;
        bool _wasPacked;

        public object Owner => owner;

        public Node[]? Children { get; } = isLeaf ? null : new Node[Width];

        public int Count { get; private set; }

        public Row this[int index] => _rows[index].Exists ? _rows[index] : _packed.CopyAt(index);

        /// <returns>The index of the key, or the complement of its insertion point.</returns>
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public int Search(ReadOnlySpan<byte> key)
        {
            var (low, high) = (Children is null ? 0 : 1, Count - 1);
            var prefix = PrefixOf(key);
            if (high >= low && _prefixes[high] < prefix) return ~Count;
            while (low <= high)
            {
                var middle = (low + high) >>> 1;
                var order = _prefixes[middle] == prefix ? KeyAt(middle).SequenceCompareTo(key)
                    : _prefixes[middle].CompareTo(prefix);
                if (order == 0) return middle;
                if (order < 0) low = middle + 1;
                else high = middle - 1;
            }

            return ~low;
        }

        public int FirstNotBelow(ReadOnlySpan<byte> key) => Search(key) is var index && index >= 0 ? index : ~index;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public int ChildFor(ReadOnlySpan<byte> key) => Search(key) is var index && index >= 0 ? index : ~index - 1;

        public Node CopyFor(object next)
        {
            var copy = new Node(next, Children is null)
                { Count = Count, _packed = _packed, _replaced = _replaced, _wasPacked = _wasPacked };
            copy.Copy(this, 0, 0, Count);
            return copy;
        }

        /// <summary>Packs a leaf at most once, so that one whose rows come and go is not copied each time.</summary>
        public void Pack()
        {
            if (_wasPacked) return;
            (_packed, _wasPacked) = (PackedRows.Of(_rows[..Count]), true);
            _rows[.._packed.Count].Clear();
        }

        public void Replace(int index, Row row)
        {
            // The packed copies of replaced rows are garbage, which must not outweigh what packing saves.
            if (!_rows[index].Exists && ++_replaced > Width / 4) UnpackToMove(0);
            _rows[index] = row;
        }

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void Insert(int index, Row row, Node? child)
        {
            if (index < Count)
            {
                UnpackToMove(index);
                Copy(this, index, index + 1, Count - index);
            }

            Set(index, row);
            Children?[index] = child!;
            Count++;
        }

        public void RemoveAt(int index)
        {
            UnpackToMove(index);
            Copy(this, index + 1, index, Count - index - 1);
            Truncate(Count - 1);
        }

        public void Split(int child, ReadOnlySpan<byte> next)
        {
            var left = Children![child];
            var right = new Node(owner, left.Children is null);
            // With ascending keys the left node gets no more rows, so it is left nearly full.
            var kept = child == Count - 1 && left.FirstNotBelow(next) == Width ? NearlyFull : Width / 2;
            left.UnpackToMove(kept);
            right.Append(left, kept);
            left.Truncate(kept);
            // Only the key: the value would stay in memory after its row is gone.
            Insert(child + 1, Row.Of(right.KeyAt(0), Row.NoValue, []), right);
        }

        // Neither node is packed: a packed one has too many rows to be merged.
        public void Merge(int child)
        {
            var (left, seam) = (Children![child], Children[child].Count);
            left.Append(Children[child + 1], 0);
            if (left.Children is not null) left.Set(seam, _rows[child + 1]);
            RemoveAt(child + 1);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static ulong PrefixOf(ReadOnlySpan<byte> key)
        {
            if (key.Length >= sizeof(ulong)) return BinaryPrimitives.ReadUInt64BigEndian(key);
            var prefix = 0UL;
            for (var i = 0; i < key.Length; i++) prefix |= (ulong)key[i] << (56 - (8 * i));
            return prefix;
        }

        ReadOnlySpan<byte> KeyAt(int index) => _rows[index].Exists ? _rows[index].Key : _packed.KeyAt(index);

        /// <summary>Packed rows have fixed places, so all are unpacked before one from this index on moves.</summary>
        void UnpackToMove(int index)
        {
            if (index >= _packed.Count) return;
            for (var i = 0; i < Count; i++) _rows[i] = this[i];
            _packed = default;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        void Set(int index, Row row) => (_rows[index], _prefixes[index]) = (row, row.Exists ? PrefixOf(row.Key) : 0);

        void Append(Node other, int from)
        {
            Copy(other, from, Count, other.Count - from);
            Count += other.Count - from;
        }

        void Copy(Node source, int from, int to, int count)
        {
            source._rows[from..(from + count)].CopyTo(_rows[to..]);
            source._prefixes[from..(from + count)].CopyTo(_prefixes[to..]);
            if (Children is not null) Array.Copy(source.Children!, from, Children, to, count);
        }

        void Truncate(int count)
        {
            _rows[count..Count].Clear();
            if (Children is not null) Array.Clear(Children, count, Count - count);
            Count = count;
        }
    }

    [InlineArray(Width)]
    struct Slots<T>
    {
        T _first;
    }
}
