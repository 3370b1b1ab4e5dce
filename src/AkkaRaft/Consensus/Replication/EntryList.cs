using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaRaft.Consensus;

/// <summary>
/// Consecutive entries. Commands in an <see cref="EntryRun"/>, and most others that were read from a journal, stay
/// bytes ("packed"), and are decoded at each access. As objects they would cost more in garbage collection.
/// </summary>
internal sealed class EntryList(int capacity = 0) : IReadOnlyList<LogEntry>
{
    // A run, or a batch of packed commands, is in the slot of each of its entries.
    readonly List<LogEntry> _slots = new(capacity);

    // The log index of the first slot.
    LogIndex _first;

    public int Count => _slots.Count;

    public LogEntry this[int slot] => _slots[slot] switch
    {
        EntryRun run => run.At(_first + slot),
        PackedCommands packed => packed.At(_first + slot),
        var entry => entry,
    };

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

    public bool IsPacked(int slot) => _slots[slot] is EntryRun or PackedCommands;

    /// <summary>The entry of a slot, together with the following ones of its run.</summary>
    public EntryPart PartAt(int slot)
    {
        var index = _first + slot;
        if (_slots[slot] is not EntryRun run) return EntryPart.Of(this[slot]);
        var count = (int)Math.Min(run.LastIndex - index + 1, _slots.Count - slot);
        // A truncation may have replaced the end of the run.
        while (!ReferenceEquals(_slots[slot + count - 1], run)) count--;
        return new EntryPart(run, index, count);
    }

    /// <summary>Adds an entry, or all entries of a run.</summary>
    public void Add(LogEntry entry) => Add(EntryPart.Of(entry));

    public void Add(EntryPart part)
    {
        if (_slots.Count == 0) _first = part.Index;
        var count = _slots.Count;
        CollectionsMarshal.SetCount(_slots, count + part.Count);
        CollectionsMarshal.AsSpan(_slots)[count..].Fill(part.Holder);
    }

    /// <summary>With <paramref name="packed"/>, only <see cref="Landmarks"/> and the last entry stay objects.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddRange(IReadOnlyList<LogEntry> entries, PackedCommands? packed = null)
    {
        if (packed is null)
        {
            foreach (var part in entries.Parts()) Add(part);
            return;
        }

        HashSet<CommandKind> kinds = [];
        CommandKind? lastKind = null;
        for (var i = 0; i < entries.Count; i++)
        {
            if (i + 1 < entries.Count && entries[i] is CommandEntry entry && !IsNew(entry.Command.Kind))
                _slots.Add(packed);
            else Add(entries[i]);
        }

        bool IsNew(CommandKind kind) => kind != lastKind && kinds.Add((lastKind = kind).Value);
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
            if (_slots[slot] is EntryRun run)
            {
                var part = PartAt(slot);
                foreach (var first in run.FirstOfEachKind(part.Index, part.Count)) yield return first;
                slot += part.Count - 1;
            }
            // If a packed batch began before this list, its landmarks may be gone, so all its entries are returned.
            else if (_slots[slot] is not PackedCommands packed || packed.Index < _first)
            {
                yield return this[slot];
            }
        }
    }

    public IEnumerator<LogEntry> GetEnumerator()
    {
        for (var slot = 0; slot < _slots.Count; slot++) yield return this[slot];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
