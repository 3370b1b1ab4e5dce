using System.Collections.Immutable;
using System.Text;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Hashmap;

/// <summary>
/// The same commands in the same order give the same map and answers on every node. No command throws.
/// </summary>
public sealed class MapState
{
    /// <summary>Most bytes of a key in UTF-8.</summary>
    public const int MaxKeyBytes = 1024;

    // A page must stay below 64 KiB: a character has up to 3 bytes, and an escaped last key up to 6 KiB.
    const int MaxPageChars = 16 * 1024;

    static readonly ImmutableSortedSet<KeyValuePair<string,
        string>> Empty = ImmutableSortedSet.Create<KeyValuePair<string, string>>(new ByKey());

    // Immutable, so a snapshot needs no copy. A set, because a sorted dictionary cannot find a key's position.
    ImmutableSortedSet<KeyValuePair<string, string>> _values = Empty;

    /// <summary>Why an operation is invalid for any map, or null. A client asks before it sends.</summary>
    public static string? RefusalOf(object operation)
    {
        var empty = new MapState();
        return operation switch
        {
            Put put => empty.Put(put).Refusal,
            Cas cas => empty.Cas(cas).Refusal,
            Delete delete => empty.Delete(delete).Refusal,
            Add add => empty.Add(add).Refusal,
            Get get => RefusalOfKey(get.Key)?.Refusal,
            _ => null,
        };
    }

    /// <summary>Stores a value.</summary>
    public Answer Put(Put command)
    {
        if (RefusalOfKey(command.Key) is { } refusal) return refusal;
        if (StoredValue.ReadNew(command.Value, out var value) is { } unstorable) return unstorable;
        return Store(command.Key, value, new Answer(true));
    }

    /// <summary>Stores a value if the current one is as expected.</summary>
    public Answer Cas(Cas command)
    {
        if (RefusalOfKey(command.Key) is { } refusal) return refusal;
        if (StoredValue.Read(command.Expected ?? JsonValue.Null, out var expected) is { } unreadable) return unreadable;
        if (StoredValue.ReadNew(command.New, out var next) is { } unstorable) return unstorable;

        var matches = Find(command.Key) is { } current ? JsonValue.Same(current, expected) : expected == JsonValue.Null;
        var answer = new Answer(matches, JsonValue.Of(matches));
        return matches ? Store(command.Key, next, answer) : answer;
    }

    /// <summary>Removes a key.</summary>
    public Answer Delete(Delete command)
    {
        if (RefusalOfKey(command.Key) is { } refusal) return refusal;
        var before = _values;
        _values = before.Remove(At(command.Key));
        return new Answer(!ReferenceEquals(_values, before));
    }

    /// <summary>Adds to a number.</summary>
    public Answer Add(Add command)
    {
        if (RefusalOfKey(command.Key) is { } refusal) return refusal;
        if (StoredValue.Read(command.Amount, out var amount) is { } unreadable) return unreadable;
        if (!JsonNumber.IsNumber(amount))
            return Answer.Refused($"{ShortText.Of(amount)} is no number of at most {JsonNumber.MaxDigits} digits.");

        var current = Find(command.Key) ?? "0";
        if (!JsonNumber.IsNumber(current))
            return new Answer(false, Error: $"The value is no number of at most {JsonNumber.MaxDigits} digits: "
                + $"{ShortText.Of(current)}.");
        return JsonNumber.TryAdd(current, amount, out var sum)
            ? Store(command.Key, sum, new Answer(true, sum))
            : new Answer(false, Error: $"The sum would have more than {JsonNumber.MaxDigits} digits.");
    }

    /// <summary>Reads a value.</summary>
    public Answer Get(Get query) => Find(query.Key) is { } value ? new Answer(true, value) : new Answer(false);

    /// <summary>Lists keys.</summary>
    public KeyPage Keys(ListKeys query)
    {
        var page = new StringBuilder();
        string? last = null;
        // Seek by position, so that all pages cost the same.
        for (var i = query.After is null ? 0 : IndexAfter(query.After); i < _values.Count; i++)
        {
            if (page.Length >= MaxPageChars) return new KeyPage($"[{page}]", last);

            var key = _values[i].Key;
            page.Append(last is null ? "" : ",").Append(JsonValue.OfText(key));
            last = key;
        }

        return new KeyPage($"[{page}]", null);
    }

    /// <summary>Writes a snapshot.</summary>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> Write() => MapLines.Write(_values);

    /// <summary>Restores a snapshot.</summary>
    /// <param name="pieces">Its bytes, split anywhere.</param>
    public async Task Read(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        // Release the old map first, since both may not fit in memory. If the restore fails, the node stops anyway.
        _values = Empty;
        var read = Empty.ToBuilder();
        await foreach (var pair in MapLines.Read(pieces)) read.Add(pair);
        _values = read.ToImmutable();
    }

    Answer Store(string key, string value, Answer answer)
    {
        _values = _values.Remove(At(key)).Add(new KeyValuePair<string, string>(key, value));
        return answer;
    }

    string? Find(string key) => _values.TryGetValue(At(key), out var found) ? found.Value : null;

    // IndexOf returns the complement for a missing key.
    int IndexAfter(string key) => _values.IndexOf(At(key)) is var index && index >= 0 ? index + 1 : ~index;

    static KeyValuePair<string, string> At(string key) => new(key, "");

    static Answer? RefusalOfKey(string? key) =>
        key is null ? Answer.Refused("There is no key.")
        : Encoding.UTF8.GetByteCount(key) > MaxKeyBytes ? Answer.Refused($"The key is longer than {MaxKeyBytes} bytes.")
        : null;

    sealed class ByKey : IComparer<KeyValuePair<string, string>>
    {
        public int Compare(KeyValuePair<string, string> left, KeyValuePair<string, string> right) =>
            string.CompareOrdinal(left.Key, right.Key);
    }
}
