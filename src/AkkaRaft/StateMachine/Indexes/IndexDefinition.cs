using System.Buffers.Binary;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>An index as this build declares it, and the layout of its entries.</summary>
/// <remarks>An entry's key is the index key followed by the row's key. Its value is the length of the first.</remarks>
internal sealed class IndexDefinition(
    TableIndexes owner, string name, RaftIndexKind kind, Type keyType, Func<object, object?> select)
{
    public TableIndexes Owner => owner;

    public string Name => name;

    public RaftIndexKind Kind => kind;

    public bool IsUnique => kind == RaftIndexKind.Unique;

    public KeyType Keys { get; } = new(keyType);

    /// <summary>The application's selector. It returns a key, a sequence of keys, or null.</summary>
    public Func<object, object?> Select => select;

    public bool HasManyKeys { get; init; }

    public int Revision { get; init; }

    /// <summary>The selector's source code on one line; empty if the compiler has not supplied it.</summary>
    public string Source { get; init; } = "";

    /// <summary>The hidden table, whose name identifies the index. It is set when the machine starts.</summary>
    public StoredTable Entries { get; set; } = null!;

    /// <summary>What a build with this index has among its <see cref="Capabilities.Indexes"/>.</summary>
    public static string[] CapabilitiesOf(string entries, bool isUnique) =>
        isUnique ? [entries, $"{entries} (unique)"] : [entries];

    /// <summary>The table and the name in a capability, as in "users.mail".</summary>
    public static string NameIn(string capability) =>
        capability.LastIndexOf('#') is > 1 and var hash ? capability[1..hash] : capability;

    public static ReadOnlySpan<byte> IndexKeyOf(Row entry) => entry.Key[..LengthIn(entry)];

    public static ReadOnlySpan<byte> RowKeyOf(Row entry) => entry.Key[LengthIn(entry)..];

    public Row EntryOf(ReadOnlySpan<byte> indexKey, ReadOnlySpan<byte> rowKey)
    {
        Span<byte> key = stackalloc byte[indexKey.Length + rowKey.Length];
        indexKey.CopyTo(key);
        rowKey.CopyTo(key[indexKey.Length..]);
        return Entries.RowOf(key, ValueForm.Bytes, [(byte)indexKey.Length, (byte)(indexKey.Length >> 8)]);
    }

    /// <summary>Whether several rows have the key. As in SQL, a key with a null member equals no other.</summary>
    public bool IsDuplicate(ReadOnlySpan<byte> key) =>
        Entries.Rows.Seek(KeyRange.Of(key)).Skip(1).Any() && !KeyEncoding.HasNull(key);

    public override string ToString() =>
        kind == RaftIndexKind.Expiry ? $"the expiry of \"{owner.Name}\"" : $"the index \"{name}\" of \"{owner.Name}\"";

    static int LengthIn(Row entry) => BinaryPrimitives.ReadUInt16LittleEndian(entry.Value.Span);
}
