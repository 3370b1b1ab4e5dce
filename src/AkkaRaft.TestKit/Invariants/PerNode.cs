namespace AkkaRaft.TestKit.Invariants;

/// <summary>What an invariant remembers of each node.</summary>
internal sealed class PerNode<T> where T : class, new()
{
    readonly List<T> _of = [];

    public T this[NodeView node]
    {
        get
        {
            while (_of.Count <= node.Ordinal) _of.Add(new T());
            return _of[node.Ordinal];
        }
    }
}
