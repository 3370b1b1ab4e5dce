using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaRaft.Consensus;

/// <summary>
/// Consecutive entries. Most commands that were read from a journal stay bytes ("packed"), and are decoded at each
/// access: at startup, a long log of objects costs more in garbage collection and cache misses than decoding it twice.
/// </summary>
internal sealed class EntryList : IReadOnlyList<LogEntry>
{
    readonly List<LogEntry> _slots = [];

    // The log index of the first slot.
    long _first;

    public int Count => _slots.Count;

    public LogEntry this[int slot] =>
        _slots[slot] is PackedCommands packed ? packed.At(_first + slot) : _slots[slot];

    /// <summary>A copy of some of the entries; packed entries stay packed.</summary>
    public static EntryList Of(IReadOnlyList<LogEntry> entries, Range range)
    {
        var (from, count) = range.GetOffsetAndLength(entries.Count);
        var copy = new EntryList();
        if (entries is EntryList list)
        {
            copy._first = list._first + from;
            copy._slots.AddRange(CollectionsMarshal.AsSpan(list._slots).Slice(from, count));
        }
        else copy.AddRange([.. entries.Skip(from).Take(count)]);
        return copy;
    }

    public bool IsPacked(int slot) => _slots[slot] is PackedCommands;

    public void Add(LogEntry entry)
    {
        if (_slots.Count == 0) _first = entry.Index.Value;
        _slots.Add(entry);
    }

    /// <summary>With <paramref name="packed"/>, only <see cref="Landmarks"/> and the last entry stay objects.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddRange(IReadOnlyList<LogEntry> entries, PackedCommands? packed = null)
    {
        HashSet<(int, string)> kinds = [];
        (int, string)? lastKind = null;
        for (var i = 0; i < entries.Count; i++)
        {
            if (packed is not null && i + 1 < entries.Count && entries[i] is CommandEntry { Command: var command }
                && !IsNew((command.SerializerId, command.Manifest))) _slots.Add(packed);
            else Add(entries[i]);
        }

        bool IsNew((int, string) kind) => kind != lastKind && kinds.Add((lastKind = kind).Value);
    }

    public void RemoveRange(int slot, int count)
    {
        _slots.RemoveRange(slot, count);
        if (slot == 0) _first += count;
    }

    public void Clear() => _slots.Clear();

    /// <summary>
    /// The landmarks: at least every entry that is not a command, and the first command of each serializer and
    /// manifest. They come in order, and the other entries are not decoded.
    /// </summary>
    public IEnumerable<LogEntry> Landmarks()
    {
        for (var slot = 0; slot < _slots.Count; slot++)
        {
            // If a packed batch began before this list, its landmarks may be gone, so all its entries are returned.
            if (_slots[slot] is not PackedCommands packed || packed.Index.Value < _first) yield return this[slot];
        }
    }

    public IEnumerator<LogEntry> GetEnumerator()
    {
        for (var slot = 0; slot < _slots.Count; slot++) yield return this[slot];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
