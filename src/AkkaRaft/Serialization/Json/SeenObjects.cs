using System.Runtime.InteropServices;

namespace AkkaRaft.Serialization;

/// <summary>The objects that have been written for one value, to find one that would come back as two.</summary>
internal sealed class SeenObjects(RepeatedObjects types) : IDisposable
{
    // Clearing takes time by capacity, so a larger map is not used again.
    const int MaxReusedCount = 256;

    [ThreadStatic]
    static Dictionary<object, bool>? _spare;

    // For each object, whether a member can change it.
    readonly Dictionary<object, bool> _objects =
        Interlocked.Exchange(ref _spare, null) ?? new(ReferenceEqualityComparer.Instance);

    /// <summary>Set by a read-only wrapper before it writes the collection that it wraps.</summary>
    public bool IsNextBehindView { get; set; }

    /// <summary>Null if the type cannot hold an object twice.</summary>
    public static SeenObjects? For(Type type, PayloadTypes types) =>
        types.Repeats.ArePossibleIn(type) ? new SeenObjects(types.Repeats) : null;

    /// <summary>Notes a reference. A collection that only read-only members share cannot change, so it may split.
    /// </summary>
    public bool WouldSplit(object value, bool isView)
    {
        ref var isWritable = ref CollectionsMarshal.GetValueRefOrAddDefault(_objects, value, out var isKnown);
        isWritable |= !isView && !IsNextBehindView;
        IsNextBehindView = false;
        return isKnown && isWritable && types.HasIdentity(value);
    }

    public void Dispose()
    {
        if (_objects.Count > MaxReusedCount) return;
        _objects.Clear();
        _spare = _objects;
    }
}
