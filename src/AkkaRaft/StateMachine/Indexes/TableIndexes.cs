using System.IO.Hashing;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>The indexes that this build declares for one table.</summary>
internal sealed class TableIndexes(StoredTable table)
{
    /// <summary>Each transaction names the tables that it writes, so a longer name is replaced by its hash.</summary>
    const int MaxReadableName = 80;

    public StoredTable Table => table;

    /// <summary>The declared name. The table has another one while a rename is pending.</summary>
    public string Name { get; } = table.Name;

    public List<IndexDefinition> All { get; } = [];

    public IndexDefinition? Expiry { get; set; }

    /// <summary>
    /// The hidden table with each row's <see cref="IndexKeys"/>. They cannot be computed from a row's old value, which
    /// may be mutated, unreadable, or indexed by another selector.
    /// </summary>
    public StoredTable Reverse { get; private set; } = null!;

    /// <summary>A cache of <see cref="IndexCatalog.StateOf"/>.</summary>
    public IndexState? State { get; set; }

    public IndexFindings Findings { get; set; } = new(leadership: 0);

    /// <summary>Declares the hidden tables, whose names depend on the application's converters.</summary>
    /// <exception cref="ArgumentException">A key has a type without an order.</exception>
    public void Open(TableStore store, PayloadConverters converters)
    {
        var rowKeys = table.KeyType!;
        Reverse = Declare(Name, [Name], rowKeys.Type);
        foreach (var index in All)
        {
            try
            {
                index.Keys.Bind(converters);
            }
            catch (ArgumentException refused)
            {
                throw new ArgumentException($"{index} cannot be used. For several keys per row, declare a MultiIndex. "
                    + refused.Message, refused);
            }

            index.Entries = Declare($"{Name}.{index.Name}",
                [Name, index.Name, index.Revision.ToString(CultureInfo.InvariantCulture)],
                typeof(ValueTuple<,>).MakeGenericType(index.Keys.Type, rowKeys.Type));
        }

        // Other keys need another table, because a follower stops at rows of two shapes in one table.
        StoredTable Declare(string readable, string[] identity, Type keyType)
        {
            var keys = new KeyType(keyType).Bind(converters);
            var hash = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\0', [.. identity, keys.Shape])));
            return store.Declare(readable.Length <= MaxReadableName ? $"~{readable}#{(uint)hash:x8}" : $"~#{hash:x16}",
                keys, typeof(ReadOnlyMemory<byte>), initial: null);
        }
    }
}
