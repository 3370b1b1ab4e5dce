using System.Buffers;
using System.Buffers.Binary;
using System.Collections;

namespace AkkaRaft.StateMachine;

/// <summary>A key that a row gains or loses in an index.</summary>
internal readonly record struct KeyChange(BegunIndex Index, ReadOnlyMemory<byte> Key, bool IsAdded);

/// <summary>
/// Computes and compares the values of reverse rows. Such a value lists a row's keys in all indexes, each as the
/// index's number, the key's length, and the key. The list is sorted by these bytes, and has no repeats.
/// </summary>
internal sealed class IndexKeys(ApplyScope scope)
{
    /// <summary>The most bytes of one row's entries in one index. It also ends an endless sequence of keys.</summary>
    const int MaxEntryBytes = 1024 * 1024;

    const int EntryOverhead = 32;
    const int HeaderBytes = sizeof(int) + sizeof(ushort);

    static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(
        (one, other) => one.Length != other.Length ? one.Length - other.Length : one.AsSpan().SequenceCompareTo(other));

    readonly ArrayBufferWriter<byte> _list = new();

    /// <summary>The list that was computed last.</summary>
    public ReadOnlyMemory<byte> Last => _list.WrittenMemory;

    /// <summary>Why the last list lacks the keys of some indexes.</summary>
    public List<(IndexDefinition Index, Exception Error)> Rejections { get; } = [];

    /// <summary>Lists the differences of two lists. Keys of dropped indexes are ignored.</summary>
    public static void Compare(IndexState table, ReadOnlyMemory<byte> old, ReadOnlyMemory<byte> next,
        List<KeyChange> changes)
    {
        changes.Clear();
        while (!old.IsEmpty || !next.IsEmpty)
        {
            var (before, after) = (FirstOf(old), FirstOf(next));
            var order = old.IsEmpty ? 1 : next.IsEmpty ? -1 : before.Span.SequenceCompareTo(after.Span);
            var item = order < 0 ? before : after;
            if (order != 0 && table.Find(BinaryPrimitives.ReadInt32BigEndian(item.Span)) is { } index)
                changes.Add(new KeyChange(index, item[HeaderBytes..], IsAdded: order > 0));
            if (order <= 0) old = old[before.Length..];
            if (order >= 0) next = next[after.Length..];
        }
    }

    /// <returns>The list of a row, which is valid until the next call.</returns>
    public ReadOnlySpan<byte> Of(scoped ReadOnlySpan<BegunIndex> indexes, ReadOnlySpan<byte> rowKey, object? value)
    {
        _list.ResetWrittenCount();
        Rejections.Clear();
        if (value is null) return [];
        foreach (var index in indexes)
        {
            scope.IsSelecting = true;
            try
            {
                Add(index, rowKey.Length, value);
            }
            catch (Exception cause) when (!ProcessFaults.IsOutOfMemory(cause))
            {
                Rejections.Add((index.Definition, Misuse.Error($"The row with the key {KeyText.Of(rowKey)} cannot be "
                    + $"in {index.Definition}. Correct the row or the selector. {cause.GetType().Name}: "
                    + UserErrors.MessageOf(cause), cause)));
            }
            finally
            {
                scope.IsSelecting = false;
            }
        }

        return _list.WrittenSpan;
    }

    /// <returns>The list of a value for one index, which is valid until the next call.</returns>
    public ReadOnlySpan<byte> Of(IndexDefinition index, object? value) =>
        Of([new BegunIndex(index, 0, IsReady: true)], [], value);

    /// <returns>The key of a value in an index with one key for each row; empty if it has none.</returns>
    public ReadOnlySpan<byte> Single(IndexDefinition index, object? value) =>
        Of(index, value) is { IsEmpty: false } list ? list[HeaderBytes..] : [];

    /// <summary>Whether a value has this key in an index.</summary>
    public bool Has(IndexDefinition index, ReadOnlySpan<byte> key, object value)
    {
        Of(index, value);
        for (var rest = Last; !rest.IsEmpty; rest = rest[FirstOf(rest).Length..])
        {
            if (FirstOf(rest).Span[HeaderBytes..].SequenceEqual(key)) return true;
        }

        return false;
    }

    static ReadOnlyMemory<byte> FirstOf(ReadOnlyMemory<byte> list) =>
        list.IsEmpty ? list : list[..(HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(list.Span[sizeof(int)..]))];

    void Add(BegunIndex index, int rowKeyBytes, object value)
    {
        var type = index.Definition.Keys;
        if (index.Definition.Select(value) is not { } selected) return;
        if (!index.Definition.HasManyKeys)
        {
            Append(index.Number, type.Encode(selected));
            return;
        }

        var (keys, bytes) = (new SortedSet<byte[]>(Order), 0);
        foreach (var key in (IEnumerable)selected)
        {
            var encoded = key is null ? [] : type.Encode(key);
            if ((bytes += encoded.Length + rowKeyBytes + EntryOverhead) > MaxEntryBytes)
                throw new ArgumentException($"Its entries exceed {MaxEntryBytes >> 20} MiB. Select fewer keys.");
            if (key is not null) keys.Add([.. encoded]);
        }

        foreach (var key in keys) Append(index.Number, key);
    }

    void Append(int number, ReadOnlySpan<byte> key)
    {
        var item = _list.GetSpan(HeaderBytes + key.Length);
        BinaryPrimitives.WriteInt32BigEndian(item, number);
        BinaryPrimitives.WriteUInt16BigEndian(item[sizeof(int)..], (ushort)key.Length);
        key.CopyTo(item[HeaderBytes..]);
        _list.Advance(HeaderBytes + key.Length);
    }
}
