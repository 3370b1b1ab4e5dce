using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Collections;

/// <summary>
/// A map for numbers that are counted up, and removed in about that order: request ids, sequence numbers and log
/// indexes. Each number has its slot in a ring, so a batch of them fills consecutive slots, and needs no hashing.
/// </summary>
/// <remarks>Any keys work. It enumerates them in no particular order, and must not be changed meanwhile.</remarks>
internal sealed class SequenceMap<T> : IReadOnlyCollection<KeyValuePair<long, T>> where T : class
{
    // The length is a power of two. A slot without a value is free.
    (long Key, T? Value)[] _ring = new (long, T?)[2];

    // Those that stayed for so long that a later number needed their slot.
    Dictionary<long, T>? _overtaken;

    public int Count { get; private set; }

    public IEnumerable<long> Keys => this.Select(pair => pair.Key);

    public IEnumerable<T> Values => this.Select(pair => pair.Value);

    /// <returns>Null if the key has no value.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public T? Find(long key)
    {
        ref var slot = ref SlotOf(key);
        if (slot.Key == key && slot.Value is { } value) return value;
        return _overtaken?.GetValueOrDefault(key);
    }

    /// <summary>Adds the key, or replaces its value.</summary>
    public void Set(long key, T value)
    {
        if (_overtaken is not null || SlotOf(key).Value is not null) MakeRoomFor(key);
        ref var slot = ref SlotOf(key);
        slot.Key = key;
        slot.Value = value;
        Count++;
    }

    public bool Remove(long key) => Remove(key, out _);

    public bool Remove(long key, [NotNullWhen(true)] out T? value)
    {
        ref var slot = ref SlotOf(key);
        if (slot.Key == key && slot.Value is { } found)
        {
            value = found;
            slot.Value = null;
            Count--;
            return true;
        }

        value = null;
        if (_overtaken?.Remove(key, out value) != true) return false;
        if (_overtaken.Count == 0) _overtaken = null;
        Count--;
        return value is not null;
    }

    public void Clear()
    {
        _ring = new (long, T?)[2];
        _overtaken = null;
        Count = 0;
    }

    public SequenceMap<T> Copy() =>
        new() { _ring = [.. _ring], _overtaken = _overtaken is null ? null : new(_overtaken), Count = Count };

    public IEnumerator<KeyValuePair<long, T>> GetEnumerator()
    {
        foreach (var (key, value) in _ring)
        {
            if (value is not null) yield return new(key, value);
        }

        foreach (var pair in _overtaken ?? []) yield return pair;
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    ref (long Key, T? Value) SlotOf(long key) => ref _ring[(int)key & (_ring.Length - 1)];

    void MakeRoomFor(long key)
    {
        Remove(key);
        if (SlotOf(key).Value is null) return;
        // The ring grows with the count, and not with the distance of the keys, which one old key makes endless.
        if (2 * Count >= _ring.Length) Grow();
        ref var slot = ref SlotOf(key);
        if (slot.Value is { } older) (_overtaken ??= []).Add(slot.Key, older);
    }

    // Keys that had slots of their own also have them in a ring of twice the length.
    void Grow()
    {
        var smaller = _ring;
        _ring = new (long, T?)[2 * smaller.Length];
        foreach (var slot in smaller)
        {
            if (slot.Value is not null) SlotOf(slot.Key) = slot;
        }
    }
}
