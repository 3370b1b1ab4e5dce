using System.Diagnostics.CodeAnalysis;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>
/// The rows of a table by another key, which no two rows may share. A command that would store a duplicate is refused
/// with a <see cref="RequestRefusedException"/> that has the status 409 and a <see cref="DuplicateKey"/> as its detail.
/// </summary>
/// <inheritdoc cref="TableIndex{TKey, TValue}" path="/remarks|/typeparam" />
public sealed class UniqueIndex<TKey, TValue> : TableRange<TKey, TValue> where TKey : notnull
{
    internal UniqueIndex(TableStore store, IndexDefinition index, bool tracks) : base(store, index) => Tracks = tracks;

    /// <summary>The row with this key.</summary>
    /// <param name="key">Not null, because null is not indexed.</param>
    /// <exception cref="KeyNotFoundException">No row has the key.</exception>
    /// <exception cref="InvalidOperationException">Several rows have the key; see <see cref="All"/>.</exception>
    public TValue this[TKey key] => TryGetValue(key, out var value) ? value
        : throw new KeyNotFoundException($"No row has the key {TextOf(key)} in {Definition}.");

    /// <summary>The row with this key, or the default if there is none.</summary>
    /// <inheritdoc cref="TryGetValue" path="/param[@name='key']|/exception" />
    public TValue? Find(TKey? key) => TryGetValue(key, out var value) ? value : default;

    /// <inheritdoc cref="Find" />
    public TValue? GetValueOrDefault(TKey? key) => Find(key);

    /// <inheritdoc cref="TableIndex{TKey, TValue}.ContainsKey" />
    public bool ContainsKey(TKey? key) => EntriesOf(key).Any();

    /// <summary>Gets the row with this key, if there is one.</summary>
    /// <param name="key">The key. No row has null.</param>
    /// <param name="value">The row.</param>
    /// <exception cref="InvalidOperationException">Several rows have the key; see <see cref="All"/>.</exception>
    public bool TryGetValue(TKey? key, [MaybeNullWhen(false)] out TValue value)
    {
        Row found = default;
        foreach (var entry in EntriesOf(key))
        {
            found = !found.Exists ? entry : throw Misuse.Error($"Several rows have the key {TextOf(key!)} in "
                + $"{Definition}. List them with All(key), and change or remove all but one.");
        }

        value = found.Exists ? ValueOf(found) : default;
        return found.Exists;
    }

    /// <summary>All rows with this key. There may be several if they were stored before the index existed.</summary>
    /// <param name="key">Not null, because null is not indexed.</param>
    public TableRange<TKey, TValue> All(TKey key) => WithKey(key);
}
