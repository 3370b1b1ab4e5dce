namespace AkkaRaft.TestKit.Invariants;

/// <summary>What an invariant remembers of each node.</summary>
internal sealed class PerNode<T> where T : class, new()
{
    T[] _of = [];

    public T this[NodeView node]
    {
        get
        {
            var of = _of;
            return node.Ordinal < of.Length ? of[node.Ordinal] : Grow(node.Ordinal);
        }
    }

    T Grow(int ordinal)
    {
        var before = _of.Length;
        Array.Resize(ref _of, ordinal + 1);
        for (var i = before; i <= ordinal; i++) _of[i] = new T();
        return _of[ordinal];
    }
}
